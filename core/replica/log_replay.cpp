#include "core/replica/log_replay.hpp"

#include <optional>
#include <utility>

#include "core/writing/batch_holder.hpp"

namespace quorate {
namespace {

constexpr std::size_t kReadBytes = 4UL * 1024 * 1024;

}  // namespace

Result<void> LogReplay::add(const Entry& entry) {
  if (entry.database != database_ || entry.kind == EntryKind::catalog) return {};
  auto done = write(entry);
  return done ? done : fail(failure_to_apply(std::move(done.error()), entry.index));
}

Result<void> LogReplay::write(const Entry& entry) {
  if (entry.kind != EntryKind::batch) {
    held_.reset();
    const auto change = meta_change_of(entry);
    return change ? engine_.commit_at(entry.position(), *change) : fail(change);
  }
  auto record = decode_batch(*entry.payload);
  if (!record) return fail(record);
  if (record->part == 0) held_.emplace(engine_, *record);
  const bool is_last = record->is_last;
  if (!held_ || !held_->continues_with(*record)) return skip_stray_part(*record);
  if (auto added = held_->add(std::move(*record)); !added || !is_last) return added;
  auto committed = held_->commit(entry.position());
  held_.reset();
  return committed;
}

Result<void> replay_entries(EntryRange range, LogStore& log, EngineReplica& engine) {
  LogReplay replay(engine, kMainDatabase);
  while (!range.empty()) {
    const auto entries = log.read(range.after + 1, range.last, kReadBytes);
    if (!entries) return fail(entries);
    for (const Entry& entry : *entries) {
      if (auto done = replay.add(entry); !done) return done;
    }
    range.after = entries->back().index;
  }
  return {};
}

}  // namespace quorate
