#include "server/backup/format/log_cutter.hpp"

#include <algorithm>
#include <iterator>

#include "core/catalog/catalog.hpp"
#include "core/storage/log_rescue.hpp"
#include "core/wire/batch_codec.hpp"
#include "server/backup/format/clock_check.hpp"

namespace quorate {

Result<std::int64_t> time_ms_of(const Entry& entry) {
  if (entry.kind == EntryKind::catalog) {
    const auto change = decode_catalog_change(*entry.payload);
    if (!change) return fail(change);
    return change->clock_ms;
  }
  Result<std::int64_t> clock_us = 0;
  if (entry.kind == EntryKind::restore) clock_us = clock_of_restore(*entry.payload);
  if (entry.kind == EntryKind::batch) {
    const auto batch = decode_batch(*entry.payload);
    if (!batch) return fail(batch);
    clock_us = batch->clock_us;
  }
  if (!clock_us) return clock_us;
  return *clock_us / 1'000;
}

void LogCutter::begin_at(Index end, const Digest& digest) {
  end_ = closed_end_ = end;
  place_ = 0;
  content_.begin_at(end, digest);
}

Result<void> LogCutter::cut(const Target& target, const Write& write) {
  if (target.index <= end_) return {};
  Pending pending;
  std::int64_t previous_ms = 0;
  const auto take = [&](Entry entry) -> Result<void> {
    const Result<std::int64_t> time_ms = time_ms_of(entry);
    if (!time_ms) return fail(time_ms);
    // A file ends where the clock was set back, so that the names show the step.
    if (*time_ms != 0 && *time_ms < std::exchange(previous_ms, *time_ms) - kMaxTimeDisorderMs &&
        pending.whole != 0) {
      if (auto written = write_file(pending, target, false, write); !written) return written;
    }
    // Not before another entry has come, because the last file is special.
    while (pending.bytes >= kBackupFileBytes) {
      if (auto written = write_file(pending, target, false, write); !written) return written;
    }
    const bool is_whole = !is_unfinished_part(entry);
    pending.bytes += entry.bytes();
    pending.entries.push_back(std::move(entry));
    if (is_whole) pending.whole = pending.entries.size();
    return {};
  };
  LogOffset place = place_;
  if (auto read = read_decided(target.log_directory, end_, target.index, place, take); !read)
    return read;
  // The rest of a transaction in several entries follows soon, unless it has been given up.
  if (std::exchange(former_target_, target.index) == target.index)
    pending.whole = pending.entries.size();
  if (pending.whole != 0) {
    if (auto written = write_file(pending, target, true, write); !written) return written;
  }
  if (pending.entries.empty()) place_ = place;
  return {};
}

Result<void> LogCutter::write_file(Pending& pending, const Target& target, bool is_last,
                                   const Write& write) {
  const bool is_whole = pending.whole != 0;
  const auto end = is_whole ? pending.entries.begin() + static_cast<std::ptrdiff_t>(pending.whole)
                            : pending.entries.end();
  std::vector<Entry> entries(std::make_move_iterator(pending.entries.begin()),
                             std::make_move_iterator(end));
  pending.entries.erase(pending.entries.begin(), end);
  pending.whole = 0;
  std::int64_t latest_ms = 0;
  for (const Entry& entry : entries) {
    pending.bytes -= entry.bytes();
    const Result<std::int64_t> time_ms = time_ms_of(entry);
    if (!time_ms) return fail(time_ms);
    latest_ms = std::max(latest_ms, *time_ms);
    if (auto taken = content_.take(entry); !taken) return taken;
    if (target.is_sound && !content_.arrive_at(target.applied, target.digest))
      mismatch_ = entry.index;
  }
  if (latest_ms != 0) time_ms_ = latest_ms;
  // Only the last file has everything up to now.
  const BackupLog log{
      .first = end_ + 1,
      .last = entries.back().index,
      .time_ms = is_last ? std::max(target.now_ms, latest_ms) : time_ms_,
      .digest = is_last    ? content_.digest().value_or(kUnknownDigest)
                : is_whole ? content_.digest()
                           : std::nullopt,
      .changes_catalog = std::ranges::count(entries, EntryKind::catalog, &Entry::kind) != 0};
  if (auto written = write(log, std::move(entries)); !written) return written;
  end_ = log.last;
  if (log.digest) closed_end_ = end_;
  return {};
}

}  // namespace quorate
