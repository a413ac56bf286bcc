#include "engines/sqlite/read/past_reader.hpp"

#include <thread>
#include <utility>

#include "engines/common/statement_reach.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kPastPatience{30};

}  // namespace

PastReader::PastReader(const std::shared_ptr<const DatabaseFile>& file, const AsOf& as_of)
    : file_(file),
      generation_(file->generation),
      reader_(file),
      tables_(reader_.connection().database(), as_of) {}

bool PastReader::is_obsolete() const {
  return generation_ != file_->generation ||
         std::chrono::steady_clock::now() - last_used_ > kPastPatience;
}

// The state database takes each entry just after the database does.
Result<HistoryPage> PastReader::read_until(std::uint64_t index, const HistoryQuery& query,
                                           Deadline deadline) {
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(1))) {
    if (file_->closing) return fail(ErrorCode::shutting_down, "The node has stopped.");
    if (std::chrono::steady_clock::now() > deadline) {
      return fail(ErrorCode::statement_timeout,
                  "The changes since that index could not be read in time. Ask for a later one.");
    }
    if (file_->stored_index >= index) return reader_.read_history(query);
  }
}

Result<QueryResult> PastReader::query(Query query) {
  const AsOf as_of = std::exchange(query.as_of, std::nullopt).value_or(AsOf());
  if (auto permitted = check_rights(query.rights, {.reads = as_of.tables}); !permitted)
    return fail(permitted);
  // The statement also reads the temporary tables.
  if (query.rights) {
    query.rights =
        Rights{.others = Access::read, .statement_time_ms = query.rights->statement_time_ms};
  }
  const Result<Position> present = reader_.pin();
  if (!present) return fail(present);
  const Deadline deadline = file_->limits_of(query).deadline;
  const Result<void> followed = tables_.follow(present->index, [&](const HistoryQuery& next) {
    return read_until(present->index, next, deadline);
  });
  Result<QueryResult> result = followed ? reader_.query(query) : fail(followed);
  reader_.unpin();
  if (result) result->index = as_of.index;
  last_used_ = std::chrono::steady_clock::now();
  return result;
}

}  // namespace quorate
