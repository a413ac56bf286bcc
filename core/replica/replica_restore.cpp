#include "core/replica/replica_restore.hpp"

#include <utility>

namespace quorate {
namespace {

// An unfinished file is discarded if no chunk arrives for this long.
constexpr std::int64_t kAbandonedUs = 600'000'000;

// A restore stores its own outcome in the new database under this key, so that retries are
// harmless.
IdempotencyKey key_of(const RestoreEnd& end) {
  constexpr std::int64_t kKeepUs = 3'600'000'000;
  return {.key = "_restore " + to_string(end.token), .request = end.digest, .keep_us = kKeepUs};
}

// Returns true if the node is at fault rather than the file, which may then be restored another
// time.
bool is_own_failure(ErrorCode code) {
  return code == ErrorCode::io_error || code == ErrorCode::disk_full;
}

}  // namespace

std::vector<KeyedOutcome> outcomes_of_restore(const RestoreEnd& end, const WriteReceipt& receipt) {
  const IdempotencyKey key = key_of(end);
  const std::string bytes = encode(KeptOutcome{.request = key.request, .receipt = receipt});
  return {{.key = key.key, .keep_us = key.keep_us, .bytes = bytes},
          {.key = std::string(kRestoredKey), .keep_us = key.keep_us, .bytes = bytes}};
}

ReplicaRestore::ReplicaRestore(const NodeRuntime& node, const ClusterState& cluster,
                               WriteRouter& router, EngineReplica& engine, EngineFiles& files,
                               SnapshotStore& store, BatchHolder& held,
                               const OutcomeLookup& outcomes)
    : node_(node),
      cluster_(cluster),
      router_(router),
      engine_(engine),
      files_(files),
      store_(store),
      held_(held),
      outcomes_(outcomes) {
  if (store.has_part_of_replacement()) last_chunk_us_ = node.now_us();
}

Result<bool> ReplicaRestore::has_all_of(const RestoreEnd& end) const {
  if (!node_.keeps(Rule::restore_only_whole_files)) return true;
  return store_.has_replacement(end);
}

// All committed entries have been applied at this point, so missing chunks are not on their way.
std::optional<Result<WriteReceipt>> ReplicaRestore::outcome_of(const RestoreRecord& record) const {
  if (!record.end) return std::nullopt;
  auto kept = outcomes_.outcome_under(key_of(*record.end));
  if (!kept) return fail(kept);
  if (*kept) return std::move(**kept);
  const auto is_whole = has_all_of(*record.end);
  if (!is_whole) return fail(is_whole);
  if (*is_whole) {
    auto prepared = store_.prepare_replacement(files_, *record.end);
    if (prepared) return std::nullopt;
    return fail(prepared);
  }
  return fail(ErrorCode::node_unavailable,
              "Not all of the file has come to node " + node_.id() +
                  ": another restore was under way, or this node joined meanwhile. Nothing was "
                  "restored; send it again.");
}

Result<bool> ReplicaRestore::apply(const RestoreRecord& record, const Entry& entry) {
  if (!record.end) {
    if (auto taken = take_chunk(record); !taken) return fail(taken);
    return false;
  }
  const auto is_whole = has_all_of(*record.end);
  if (!is_whole) return fail(is_whole);
  if (!*is_whole) {
    return fail(ErrorCode::quarantined,
                "Entry " + std::to_string(entry.index) +
                    " replaces the database with a file that this node has not received.");
  }
  held_.release();
  const auto replaced = make_replacement(entry, *record.end, engine_, files_, store_);
  if (replaced) return true;
  if (is_own_failure(replaced.error().code)) return fail(replaced);
  // The sender was able to use the file, so this node is at fault.
  return fail(ErrorCode::quarantined,
              "Entry " + std::to_string(entry.index) +
                  " replaces the database with a file that cannot be used here: " +
                  replaced.error().message);
}

Result<void> ReplicaRestore::take_chunk(const RestoreRecord& chunk) {
  if (chunk.bytes.empty()) {
    drop();
    return {};
  }
  last_chunk_us_ = node_.now_us();
  const auto written = store_.write_replacement(chunk);
  if (written || written.error().code != ErrorCode::disk_full) return written;
  // The restore is not committed yet, so its file must not take space that writes need. Its last
  // record will be refused, or this node will get the new database as a snapshot.
  drop();
  return {};
}

void ReplicaRestore::drop() {
  store_.drop_replacement();
  last_chunk_us_.reset();
}

// The process that received the file may have stopped before it could cancel the restore.
void ReplicaRestore::maintain() {
  const std::int64_t now = node_.now_us();
  if (!cluster_.leads || !last_chunk_us_ || now - *last_chunk_us_ < kAbandonedUs) return;
  last_chunk_us_ = now;
  router_.submit({.kind = EntryKind::restore,
                  .restore = RestoreRecord{},
                  .deadline_us = now + to_us(node_.limits().default_timeout),
                  .done = [](const Result<WriteReceipt>&) {}});
}

Result<void> make_replacement(const Entry& entry, const RestoreEnd& end, EngineReplica& engine,
                              EngineFiles& files, SnapshotStore& store) {
  if (end.is_of_rows()) return fail(needs_rows());
  if (auto prepared = store.prepare_replacement(files, end); !prepared) return prepared;
  auto meta = engine.read_meta();
  if (!meta) return fail(meta);
  ClusterMeta next = **meta;
  next.applied = entry.position();
  next.digest = chain(next.digest, end.digest);
  // The history tells when the restore has happened.
  if (const auto clock_us = clock_of_restore(*entry.payload))
    next.clock_us = clock_after(next.clock_us, *clock_us);
  const WriteReceipt receipt{.index = entry.index, .term = entry.term, .mode = next.mode};
  return store.complete_replacement(files, next, outcomes_of_restore(end, receipt));
}

}  // namespace quorate
