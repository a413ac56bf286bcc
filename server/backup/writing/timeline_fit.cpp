#include "server/backup/writing/timeline_fit.hpp"

#include <algorithm>
#include <ranges>

#include "core/storage/log_rescue.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMostComparedFiles = 8;

Error other_history() {
  return {.code = ErrorCode::identity_mismatch, .message = "The histories differ."};
}

// Errors: identity_mismatch, and those of read_decided().
Result<void> compare_entries(const std::vector<Entry>& stored, const std::string& log_directory) {
  if (stored.empty()) return {};
  auto next = stored.begin();
  const auto compare = [&next](const Entry& own) -> Result<void> {
    const Entry& entry = *next++;
    if (own.term == entry.term && own.kind == entry.kind && own.database == entry.database &&
        *own.payload == *entry.payload)
      return {};
    return fail(other_history());
  };
  LogOffset from = 0;
  const Index after = stored.front().index - 1;
  return read_decided(log_directory, after, after + stored.size(), from, compare);
}

// The digest covers only `main`, so two histories with other users or databases may have the same.
// A batch has its leader's clock, which no other history has, so the comparison can stop there.
// Returns whether it has met one.
Result<bool> compare_last_files(BackupStore& store, const BackupCatalog& timeline,
                                const std::string& log_directory) {
  for (const BackupLog& log :
       timeline.logs | std::views::reverse | std::views::take(kMostComparedFiles)) {
    const Result<std::string> bytes = read_file(store, timeline, name_of(log));
    if (!bytes) return is_lost(bytes.error()) ? Result<bool>(false) : fail(bytes);
    const Result<LogFrame> frame = decode_log_frame(0, *bytes);
    if (!frame) return fail(frame);
    if (auto same = compare_entries(frame->entries, log_directory); !same)
      return same.error().code == ErrorCode::not_found ? Result<bool>(false) : fail(same);
    if (std::ranges::count(frame->entries, EntryKind::batch, &Entry::kind) != 0) return true;
  }
  return false;
}

Result<void> compare_digests(const BackupCatalog& timeline, const LogCutter::Target& own) {
  BackupCatalog::End end = timeline.end().value();
  if (const BackupSnapshot& latest = timeline.snapshots.back(); latest.index > end.index)
    end = {.index = latest.index, .digest = latest.digest};
  ContentChain content;
  content.begin_at(end.index, end.digest);
  if (LogOffset from = 0; own.applied > end.index) {
    const auto take = [&content](const Entry& entry) { return content.take(entry); };
    if (auto read = read_decided(own.log_directory, end.index, own.applied, from, take); !read)
      return read;
  }
  if (content.digest().value_or(own.digest) == own.digest) return {};
  if (own.is_sound && own.applied >= end.index) return fail(other_history());
  return fail(ErrorCode::node_unavailable, "The node cannot tell its digest yet.");
}

}  // namespace

Result<TimelineFit> fit_of(BackupStore& store, const BackupCatalog& timeline,
                           const LogCutter::Target& own) {
  if (timeline.snapshots.empty()) return TimelineFit::empty;
  if (timeline.last_index() > own.index) return TimelineFit::ahead;
  const Result<bool> is_proven = compare_last_files(store, timeline, own.log_directory);
  // The digest may then still differ, but only because `main` has changed outside the log.
  if (is_proven.value_or(false) && timeline.logs.back().last == timeline.last_index())
    return TimelineFit::continues;
  const Result<void> same = is_proven ? compare_digests(timeline, own) : fail(is_proven);
  if (same) return TimelineFit::continues;
  switch (same.error().code) {
    case ErrorCode::identity_mismatch: return TimelineFit::foreign;
    case ErrorCode::not_found: return TimelineFit::gap;
    case ErrorCode::node_unavailable: return TimelineFit::unread;
    default: return fail(same);
  }
}

}  // namespace quorate
