// Takes a cursor through the records of one block: it applies the cursor's tables, permissions and
// filters, and numbers the events. Blocks, so it runs in a lane unless the block is tiny.
#include <algorithm>

#include "base/util/ascii.hpp"
#include "core/history/history_time.hpp"
#include "engines/sqlite/base/request_limits.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/history/change_json.hpp"
#include "server/history/feeds/change_hub.hpp"
#include "server/history/feeds/feed_services.hpp"
#include "server/history/feeds/history_cursor.hpp"

namespace quorate {

void DecidedEvent::append_members(std::string& out) const {
  if (type == "restore") {
    append_json_integer(out += R"("index":)", block.place.index);
    return append_json_string(out += R"(,"time":)", history_time_text(block.time_us));
  }
  append_transaction_members(out, transaction, block.place.index, block.time_us);
  if (type != "definition") return;
  append_json_string(out += R"(,"table":)", table);
  out += sql.empty() ? R"(,"sql":null)" : R"(,"sql":)";
  if (!sql.empty()) append_json_string(out, sql);
}

class HistoryCursor::BlockWalk {
 public:
  BlockWalk(HistoryCursor& cursor, const DecodedBlock& block)
      : cursor_(cursor),
        options_(cursor.options_),
        spot_(cursor.spot_),
        block_(block),
        index_(block.stored().place.index) {
    RequestLimits limits{.deadline = deadline_after(options_.feeds.access.limits.statement_time)};
    if (options_.request != nullptr)
      limits.is_abandoned = options_.request->context.is_abandoned.get();
    limits.stop = [&stopping = options_.feeds.process.stopping] {
      return stopping ? std::optional(server_is_stopping()) : std::nullopt;
    };
    guard_.begin(std::move(limits));
    pattern_guard = &guard_;
  }
  ~BlockWalk() { pattern_guard = nullptr; }

  Result<Step> run() {
    using Kind = DecodedBlock::Kind;
    for (; spot_.record < block_.records().size(); ++spot_.record) {
      if (options_.sink.is_full()) return Step::more;
      const DecodedBlock::Record& record = block_.records()[spot_.record];
      follow_renames(record.moves_before);
      switch (record.kind) {
        case Kind::begin: spot_.begin = spot_.record; break;
        case Kind::row:
          if (Result<Step> step = take_row(record); step != Step::caught_up) return step;
          break;
        case Kind::definition:
          ++spot_.definition_count;
          if (!wants(record.first)) break;
          if (options_.needs_continuity) return Step::stopped;
          note_definition(record);
          break;
        case Kind::commit:
          if (!take_commit()) return Step::more;
          break;
        case Kind::restore:
          if (options_.needs_continuity) return Step::stopped;
          if (FeedPosition::after(index_) > spot_.position)
            give({.type = "restore", .block = block_.stored()}, FeedPosition::after(index_));
          break;
        default:
          cursor_.is_damaged_ = true;
          return fail(ErrorCode::corrupt,
                      "The history is damaged at index " + std::to_string(index_) + ".");
      }
    }
    follow_renames(block_.moves().size());
    return Step::caught_up;
  }

 private:
  bool wants(std::string_view table) const {
    const auto is_it = [table](const std::string& name) {
      return equal_ignoring_case(name, table);
    };
    return options_.interest.has_table(table) || std::ranges::any_of(spot_.new_names, is_it);
  }

  // The former name stays wanted, because a migration may give it to the table's copy. A client
  // names its tables with each request, so it learns of a rename only by the definition.
  void follow_renames(std::size_t moves) {
    for (; options_.request == nullptr && moves_followed_ < moves; ++moves_followed_) {
      const TableMove& move = block_.moves()[moves_followed_];
      if (move.to && wants(move.from) && !wants(*move.to)) spot_.new_names.emplace_back(*move.to);
    }
  }

  Result<Step> take_row(const DecodedBlock::Record& row) {
    const DecidedEvent transaction = event("transaction");
    const FeedPosition before{.entry = index_, .transactions = transaction.transaction.ordinal};
    if (before < spot_.position) return Step::caught_up;
    if (std::exchange(table_, row.table) != row.table) {
      is_wanted_ = wants(table_->name);
      if (is_wanted_ && !may_see(cursor_.rights_, cursor_.head_->settings, *table_, index_)) {
        if (options_.needs_continuity || !may_leave_out()) return Step::stopped;
        is_wanted_ = false;
      }
      Result<BoundFilters> filters =
          is_wanted_ ? options_.interest.matcher.bind(*table_) : BoundFilters();
      if (!filters) return fail(filters);
      filters_ = std::move(*filters);
    }
    if (!is_wanted_) return Step::caught_up;
    images_.decode(row);
    // A row that enters the filter is an insert, and one that leaves it a delete.
    for (RowImage* const image : {&images_.before, &images_.after}) {
      if (!filters_.matches(*image)) image->clear();
    }
    if (!images_.empty() && !options_.sink.consider(*table_, images_)) return Step::more;
    // A match in a short text never asks the guard by itself.
    if (options_.interest.cost_per_byte > 1 && guard_.is_over_throttled()) {
      const std::optional<Error>& refusal = guard_.refusal();
      if (refusal->code != ErrorCode::statement_timeout) return fail(*refusal);
      return fail(refusal->code, "The filters take longer than --statement-time-ms at index " +
                                     std::to_string(index_) + ". Use fewer or simpler patterns.");
    }
    if (images_.empty()) return Step::caught_up;
    if (!render_change(row)) return Step::more;
    if (change_.empty()) return Step::caught_up;
    if (!options_.sink.take_change(transaction, change_)) return Step::more;
    spot_.has_changes = true;
    return Step::caught_up;
  }

  // A client that was given this table by name counts on all of its rows. Sets the cursor's gap.
  bool may_leave_out() {
    const std::string& name = table_->name;
    const SharedValue<Rights>& rights = cursor_.rights_;
    if (!rights->tables.contains(name) || !check_may_read(rights, name)) return true;
    const std::uint64_t through = withheld_through(rights, *cursor_.head_, name);
    // It was waiting for the entry that ends the table, and gets the definition with it.
    if (through == index_ && index_ > options_.goal && options_.subscription != nullptr)
      return true;
    const HistoryGap gap{
        .detail = "The table " + name +
                  " was dropped, built anew, renamed or restored "
                  "since this position, or its history was switched off. Your permissions do "
                  "not cover its earlier changes. Begin again with rows=true.",
        .oldest = through >= index_ ? through : cursor_.head_->through};
    cursor_.reach_ = std::unexpected(gap_response(gap, options_.request->context.id));
    return false;
  }

  // Returns false if there is no room for it.
  bool render_change(const DecodedBlock::Record& row) {
    ChangeSink& sink = options_.sink;
    const auto render = [&](std::string& out) { sink.render(block_, spot_.record, images_, out); };
    change_.own.clear();
    change_.splices.clear();
    if (row.bytes() < kLargeTextBytes) {
      render(change_.own);
      return true;
    }
    std::string key = sink.format();
    for (const std::size_t part : {cursor_.hub_.id(), index_, std::size_t{spot_.next.part},
                                   spot_.record, images_.before.size(), images_.after.size()})
      key += ' ' + std::to_string(part);
    // A sink that holds a large text must not wait for another, or two might wait for each other.
    const bool is_forced = !sink.output().splices.empty();
    if (auto shared = cursor_.hub_.large_texts().share(key, row.bytes(), is_forced, render)) {
      change_.append(std::move(shared));
      return true;
    }
    cursor_.refused_ = {std::move(key), row.bytes()};
    cursor_.must_pause_ = true;
    return false;
  }

  void note_definition(const DecodedBlock::Record& definition) {
    const FeedPosition before{.entry = index_,
                              .transactions = block_.records()[spot_.begin].ordinal,
                              .events = spot_.definition_count};
    // That a table is gone is shown to all who may read its name.
    const bool is_shown =
        definition.second.empty()
            ? check_may_read(cursor_.rights_, definition.first).has_value()
            : may_see(cursor_.rights_, cursor_.head_->settings, *definition.table, index_);
    if (before < spot_.position || !is_shown) return;
    spot_.definitions.push_back({.number = spot_.definition_count,
                                 .table = std::string(definition.first),
                                 .sql = std::string(definition.second)});
  }

  // Returns false if the sink is full before the transaction's last event.
  bool take_commit() {
    DecidedEvent each = event("transaction");
    const std::uint32_t ordinal = each.transaction.ordinal;
    const bool ends_entry = block_.stored().is_last && spot_.record + 1 == block_.records().size();
    // The position after so many of the transaction's definitions.
    const auto after = [&](std::uint32_t definitions) -> FeedPosition {
      if (definitions < spot_.definition_count)
        return {.entry = index_, .transactions = ordinal, .events = definitions + 1};
      if (ends_entry) return FeedPosition::after(index_);
      return {.entry = index_, .transactions = ordinal + 1};
    };
    if (std::exchange(spot_.has_changes, false)) give(each, after(0));
    each.type = "definition";
    for (auto& left = spot_.definitions; !left.empty(); left.erase(left.begin())) {
      if (options_.sink.is_full()) return false;
      each.table = left.front().table;
      each.sql = left.front().sql;
      give(each, after(left.front().number));
    }
    spot_.position = std::max(spot_.position, after(spot_.definition_count));
    spot_.definition_count = 0;
    return true;
  }

  void give(const DecidedEvent& event, FeedPosition position) {
    options_.sink.take_event(event, position);
    spot_.position = position;
  }

  DecidedEvent event(std::string_view type) const {
    const DecodedBlock::Record& begin = block_.records()[spot_.begin];
    return {.type = type,
            .block = block_.stored(),
            .transaction = {.id = begin.first, .user = begin.second, .ordinal = begin.ordinal}};
  }

  HistoryCursor& cursor_;
  const Options& options_;
  Spot& spot_;
  const DecodedBlock& block_;
  const std::uint64_t index_;
  RequestGuard guard_;
  std::size_t moves_followed_ = 0;
  // Of the last row.
  const HistoryTable* table_ = nullptr;
  bool is_wanted_ = false;
  BoundFilters filters_;
  RowImages images_;
  OutgoingText change_;
};

Result<HistoryCursor::Step> HistoryCursor::walk_block(const DecodedBlock& block) {
  return BlockWalk(*this, block).run();
}

}  // namespace quorate
