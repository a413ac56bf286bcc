#include "engines/sqlite/read/past_reader.hpp"

#include <sqlite3.h>

#include <utility>

#include "base/util/waiting.hpp"
#include "engines/common/statement_reach.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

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
  const bool is_over = poll_until(deadline, std::chrono::milliseconds(1),
                                  [&] { return file_->closing || file_->stored_index >= index; });
  if (file_->closing) return fail(ErrorCode::shutting_down, "The node has stopped.");
  if (!is_over || std::chrono::steady_clock::now() > deadline) {
    return fail(ErrorCode::statement_timeout,
                "The changes since that index could not be read in time. Ask for a later one.");
  }
  return reader_.read_history(query);
}

Result<void> PastReader::catch_up(Deadline deadline) {
  // The reader would replace the connection that has the temporary tables.
  if (generation_ != file_->generation)
    return fail(ErrorCode::overloaded, "The database was restored while the query ran. Retry.");
  const Result<Position> present = reader_.pin();
  if (!present) return fail(present);
  return tables_.follow(present->index, [&](const HistoryQuery& next) {
    return read_until(present->index, next, deadline);
  });
}

void PastReader::commit() {
  reader_.connection().database().exec("COMMIT");
  tables_.note_commit();
}

// SQLite rolls back the whole transaction of a write that is interrupted, so this has its own.
Result<void> PastReader::try_to_prepare(RequestLimits limits) {
  const Deadline deadline = limits.deadline;
  commit();
  if (auto followed = catch_up(deadline); !followed) return followed;
  // The other half is for the answer.
  const Deadline now = std::chrono::steady_clock::now();
  limits.deadline = now + (deadline - now) / 2;
  Connection& connection = reader_.connection();
  has_given_up_ = !guarded([&]() -> Result<void> {
    {
      const GuardedRequest request(connection.guard(), std::move(limits));
      tables_.prepare_for_queries();
    }
    commit();
    return {};
  });
  if (has_given_up_) {
    if (sqlite3_get_autocommit(connection.handle()) == 0) connection.database().exec("ROLLBACK");
    tables_.note_rollback();
  }
  return catch_up(deadline);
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
  const RequestLimits limits = file_->limits_of(query);
  Result<void> followed = catch_up(limits.deadline);
  // It does not pay for a single query.
  if (followed && has_answered_ && !has_given_up_ && tables_.is_worth_preparing())
    followed = try_to_prepare(limits);
  Result<QueryResult> result = followed ? reader_.query(query) : fail(followed);
  if (result) commit();
  reader_.unpin();
  has_answered_ = true;
  if (result) result->index = as_of.index;
  last_used_ = std::chrono::steady_clock::now();
  return result;
}

}  // namespace quorate
