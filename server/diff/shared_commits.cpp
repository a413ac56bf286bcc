#include "server/diff/shared_commits.hpp"

#include <string>

#include "core/wire/batch_codec.hpp"
#include "engines/sqlite/pages/layout/page_changes.hpp"
#include "server/diff/batch_summaries.hpp"
#include "server/diff/log_ranges.hpp"

namespace quorate {

void refuse_shared_commit(const DiffJob& job, Index from,
                          const std::function<std::optional<std::uint64_t>()>& count) {
  const diff::RowChoice& rows = job.wanted.rows;
  if (!job.wanted.is_undone || from + 1 != job.to || rows.is_only_deleted || !rows.tables.empty())
    return;
  const std::optional<std::uint64_t> transactions = count();
  if (transactions && *transactions <= 1) return;
  throw ThrownError(
      {.code = ErrorCode::malformed_request,
       .message = "The commit " + std::to_string(job.to) + " has " +
                  (transactions ? std::to_string(*transactions) : "an unknown number of") +
                  " transactions, which may be of several clients. Look at its diff, "
                  "and choose what to undo with \"deleted\" or \"table\"."});
}

std::uint64_t transactions_in_last_entry(const DiffJob& job) {
  pages::BatchSummary summary;
  const auto take = [&](const Entry& entry) -> Result<bool> {
    if (entry.index != job.to || entry.database != job.database.id ||
        entry.kind != EntryKind::batch)
      return false;
    const Result<BatchRecord> part = decode_batch(*entry.payload);
    if (!part) return fail(part);
    if (!part->has_rows && !part->changes.empty())
      summary = pages::PageChangesReader(part->changes).summary();
    return false;
  };
  BackupReader reader(job.store, job.files);
  throw_if_failed(
      reader.read(logs_within(job, {.after = job.to - 1, .last = job.to}), job.to - 1, take));
  return known_transactions(summary);
}

}  // namespace quorate
