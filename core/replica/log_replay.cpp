#include "core/replica/log_replay.hpp"

#include <optional>
#include <utility>

#include "core/writing/batch_holder.hpp"

namespace quorate {
namespace {

constexpr std::size_t kReadBytes = 4UL * 1024 * 1024;

Result<void> replay(const Entry& entry, EngineReplica& engine, std::optional<HeldBatch>& held) {
  if (entry.kind != EntryKind::batch) {
    held.reset();
    const auto change = meta_change_of(entry);
    return change ? engine.commit_at(entry.position(), *change) : fail(change);
  }
  auto record = decode_batch(*entry.payload);
  if (!record) return fail(record);
  if (record->part == 0) held.emplace(engine, *record);
  const bool is_last = record->is_last;
  if (!held || !held->continues_with(*record)) {
    if (!is_last) return {};
    return fail(ErrorCode::corrupt, "The first parts of its batch are missing.");
  }
  if (auto added = held->add(std::move(*record)); !added || !is_last) return added;
  auto committed = held->commit(entry.position());
  held.reset();
  return committed;
}

}  // namespace

Result<void> replay_entries(EntryRange range, LogStore& log, EngineReplica& engine) {
  std::optional<HeldBatch> held;
  while (!range.empty()) {
    const auto entries = log.read(range.after + 1, range.last, kReadBytes);
    if (!entries) return fail(entries);
    for (const Entry& entry : *entries) {
      if (auto done = replay(entry, engine, held); !done)
        return fail(failure_to_apply(std::move(done.error()), entry.index));
    }
    range.after = entries->back().index;
  }
  return {};
}

Result<void> replay_entries(std::span<const Entry> entries, EngineReplica& engine) {
  std::optional<HeldBatch> held;
  for (const Entry& entry : entries) {
    if (auto done = replay(entry, engine, held); !done)
      return fail(failure_to_apply(std::move(done.error()), entry.index));
  }
  return {};
}

}  // namespace quorate
