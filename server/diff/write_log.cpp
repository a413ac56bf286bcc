#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <ranges>
#include <string>
#include <vector>

#include "server/diff/commit_line.hpp"
#include "server/diff/log_ranges.hpp"
#include "server/diff/split_transactions.hpp"

namespace quorate {
namespace {

// Each search for the last commits looks at so many times more batches than the one before.
constexpr std::uint64_t kLogSearchGrowth = 16;

void for_each_commit(const DiffJob& job, EntryRange range, const SplitTransactions::Sink& take) {
  const Index start = start_of_whole_batch(job, range);
  Index last = start;
  CommitReader commits(job);
  SplitTransactions transactions(take);
  const auto check_reached = [&](Index index) {
    if (index <= last) return;
    job.write_note("The backup has a gap. Commits from index " + std::to_string(last + 1) + " to " +
                   std::to_string(index) + " are not listed.");
    commits.skip();
  };
  const auto visit = [&](const Entry& entry) {
    if (entry.index > range.last) return false;
    check_reached(entry.index - 1);
    last = entry.index;
    job.channel.show({.done = last - start, .total = range.last - start});
    if (entry.database != job.database.id) return true;
    if (std::optional<LoggedCommit> commit = commits.take(entry); commit && last > range.after)
      transactions.add(std::move(*commit));
    return true;
  };
  BackupReader reader(job.store, job.files);
  throw_if_failed(
      reader.read(logs_within(job, {.after = start, .last = range.last}), start, visit));
  transactions.finish();
  check_reached(range.last);
}

void write_last_commits(const DiffJob& job, EntryRange range, std::uint64_t limit) {
  std::deque<std::string> lines;
  for (std::uint64_t batches = 2 * limit; !range.empty() && lines.size() < limit;
       batches *= kLogSearchGrowth) {
    const Index start = start_of_last_batches(job, range, batches);
    std::deque<std::string> earlier;
    for_each_commit(job, {.after = start, .last = range.last}, [&](LoggedCommit commit) {
      // The search may have begun within it.
      if (commit.transaction) commit.transaction->first = 0;
      earlier.push_back(commit_line(commit));
      if (earlier.size() + lines.size() > limit) earlier.pop_front();
    });
    lines.insert(lines.begin(), earlier.begin(), earlier.end());
    range.last = start;
  }
  for (const std::string& line : lines) job.channel.write(line);
}

}  // namespace

void write_log(const DiffJob& job) {
  const BackupManifest first = job.first_manifest();
  const BackupMoment& from = job.wanted.from;
  EntryRange range{.after = std::min(std::max(first.index, job.database.created_index), job.to),
                   .last = job.to};
  range.after = std::max(
      range.after, from.time_ms >= first.time_ms ? job.index_of(from) : from.index.value_or(0));
  job.write_range(range.after);
  if (job.wanted.limit) return write_last_commits(job, range, *job.wanted.limit);
  for_each_commit(job, range,
                  [&job](const LoggedCommit& commit) { job.channel.write(commit_line(commit)); });
}

}  // namespace quorate
