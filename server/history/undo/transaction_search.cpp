#include "server/history/undo/transaction_search.hpp"

#include <limits>
#include <utility>

#include "core/history/history_block.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"

namespace quorate {
namespace {

constexpr std::size_t kSearchPageBytes = 256UL * 1024;

// `of_entry` gathers the definitions of the block's entry, which count once it has been passed.
void search_block(const HistoryBlock& block, SearchOutcome& outcome, LaterDefinitions& of_entry) {
  using Record = HistoryBlockReader::Record;
  UndoTarget& target = outcome.target;
  if (block.is_last) target.definitions.add(std::exchange(of_entry, {}));
  bool is_target = false;
  bool begins_here = false;
  bool has_changes = false;
  HistoryBlockReader reader(block.bytes);
  for (Record record = reader.next(); record != Record::end && record != Record::malformed;
       record = reader.next()) {
    target.is_before_restore |= record == Record::restore;
    if (record == Record::definition) of_entry.note(reader);
    has_changes |= is_target && (record == Record::row || record == Record::definition);
    if (record != Record::begin) continue;
    is_target = reader.transaction().id == target.transaction_id;
    begins_here |= is_target && !reader.transaction().is_continued;
  }
  if (has_changes) ++outcome.blocks;
  // One without changes is only there to note that a key was freed.
  if (begins_here && outcome.blocks != 0) target.place = block.place;
}

}  // namespace

boost::asio::awaitable<Result<SearchOutcome>> search_transaction(const DatabaseAccess& access,
                                                                 std::string id,
                                                                 RequestContext context) {
  SearchOutcome outcome{.target = {.transaction_id = std::move(id)}};
  HistoryQuery query{.from = HistoryPlace::end_of(std::numeric_limits<std::int64_t>::max()),
                     .is_backwards = true,
                     .max_bytes = kSearchPageBytes};
  ReadOptions options{.deadline = {}, .context = std::move(context)};
  LaterDefinitions of_entry;
  for (bool is_first = true;; is_first = false) {
    options.deadline = deadline_after(access.limits.default_timeout);
    Result<HistoryPage> page = co_await read_history(access, query, options);
    if (!page) co_return fail(page);
    if (is_first) outcome.target.searched_through = options.min_index = page->through;
    options.consistency = ReadConsistency::local;
    for (const HistoryBlock& block : std::exchange(page->blocks, {})) {
      if (!outcome.is_found()) search_block(block, outcome, of_entry);
      query.from = block.place.previous();
    }
    outcome.history = std::move(*page);
    if (outcome.is_found() || !outcome.history.has_more) co_return outcome;
    if (options.context.is_abandoned && *options.context.is_abandoned)
      co_return fail(ErrorCode::deadline_exceeded, "The client has left.");
  }
}

}  // namespace quorate
