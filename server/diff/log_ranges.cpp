#include "server/diff/log_ranges.hpp"

#include <optional>
#include <ranges>

#include "core/wire/batch_codec.hpp"

namespace quorate {
namespace {

// Returns nullopt unless the entry is a part of a batch of the job's database.
std::optional<std::uint32_t> own_part_number(const DiffJob& job, const Entry& entry) {
  if (entry.database != job.database.id || entry.kind != EntryKind::batch) return std::nullopt;
  const Result<BatchRecord> batch = decode_batch(*entry.payload);
  throw_if_failed(batch);
  return batch->part;
}

}  // namespace

std::vector<BackupLog> logs_within(const DiffJob& job, EntryRange range) {
  std::vector<BackupLog> logs = job.files.logs;
  std::erase_if(logs, [range](const BackupLog& log) {
    return log.last <= range.after || log.first > range.last;
  });
  return logs;
}

Index start_of_last_batches(const DiffJob& job, EntryRange range, std::uint64_t count) {
  BackupReader reader(job.store, job.files);
  const std::vector<BackupLog> logs = logs_within(job, range);
  for (const BackupLog& log : std::views::reverse(logs)) {
    std::vector<Index> starts;
    throw_if_failed(reader.read({&log, 1}, range.after, [&](const Entry& entry) {
      if (entry.index <= range.last && own_part_number(job, entry) == 0U)
        starts.push_back(entry.index - 1);
      return entry.index < range.last;
    }));
    if (starts.size() >= count) return starts[starts.size() - count];
    count -= starts.size();
    range.last = log.first - 1;
  }
  return range.after;
}

Index start_of_whole_batch(const DiffJob& job, EntryRange range) {
  std::optional<std::uint32_t> first_part;
  BackupReader reader(job.store, job.files);
  throw_if_failed(reader.read(logs_within(job, range), range.after, [&](const Entry& entry) {
    first_part = own_part_number(job, entry);
    return entry.database != job.database.id;
  }));
  if (first_part.value_or(0) == 0) return range.after;
  return start_of_last_batches(job, {.after = job.first_manifest().index, .last = range.after}, 1);
}

}  // namespace quorate
