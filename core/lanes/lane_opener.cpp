#include "core/lanes/lane_opener.hpp"

#include "core/catalog/database_meta.hpp"

namespace quorate {
namespace {

bool is_fault_of_files(const Error& error) {
  return error.code == ErrorCode::corrupt || error.code == ErrorCode::quarantined;
}

}  // namespace

void LaneOpener::run() {
  // Read first: a later checkpoint requires more of the files, and never less.
  opened_.start.log_base = host_.checkpoints.index();
  Result<void> done = open_files();
  if (done) done = install_snapshot();
  if (!done) return finish(std::move(done));

  EntryRange missing = engine().missing_entries();
  opened_.repair_reason = reason_to_distrust(missing);
  if (opened_.repairs() || missing.empty()) return finish({});
  missing.after = std::max(missing.after, opened_.start.log_base);
  replay_.emplace(engine(), id());
  replay(missing);
}

// The empty database that takes the place of unusable files is older than the catalog requires,
// unless the log still has all that they held.
Result<void> LaneOpener::open_files() {
  Result<void> opened = open_own_files();
  if (opened || !is_fault_of_files(opened.error())) return opened;
  opened_.replica.snapshots.reset();
  opened_.replica.engine.reset();
  host_.listener.on_lane_down(opened_.record.info, NodeState::quarantined, opened.error());
  if (auto moved = host_.store.set_aside(id()); !moved) return moved;
  return open_own_files();
}

Result<void> LaneOpener::open_own_files() {
  auto files = host_.store.open(id());
  if (!files) return fail(files);
  opened_.replica.engine = std::move(files->engine);
  opened_.replica.snapshots = std::move(files->snapshots);
  const auto meta = engine().read_meta();
  if (!meta) return fail(meta);
  const ClusterMeta first = first_meta(host_.node.cluster_id(), host_.node.id(), opened_.record);
  if (*meta && (*meta)->cluster_id == first.cluster_id) return {};
  const Result<bool> is_new = *meta ? false : engine().is_empty();
  if (!is_new) return fail(is_new);
  if (!*is_new) return fail(ErrorCode::corrupt, "Its files are those of another database.");
  return engine().write_meta(first);
}

Result<void> LaneOpener::install_snapshot() {
  ReplicaOptions& replica = opened_.replica;
  const Result<bool> restored = restore_completed(replica);
  if (!restored && restored.error().code != ErrorCode::corrupt) return fail(restored);
  replica.repair |= !restored;
  if (!restored.value_or(false)) return {};
  replica.repair = false;
  replica.copied_at = engine().get_version().index;
  return replica.snapshots->remove_completed();
}

std::string LaneOpener::reason_to_distrust(EntryRange missing) {
  const Position stored = engine().get_version();
  const Index lowest = missing.empty() ? stored.index : std::min(stored.index, missing.after);
  const Position required = host_.checkpoints.required_of(opened_.record);
  const bool is_older = lowest < required.index && host_.node.keeps(Rule::notice_older_database);
  const bool is_foreign =
      (stored.index == required.index && stored != required) || !host_.catalog.allows(id(), stored);
  opened_.start.fits_log = !is_older && !is_foreign;
  if (is_foreign) return "Its copy has changes that are not in the log.";
  if (is_older && stored == opened_.record.created) return "This node has no copy of it.";
  if (is_older) {
    return "Its copy is at index " + std::to_string(lowest) + ", but was at " +
           std::to_string(required.index) + " before.";
  }
  if (opened_.replica.repair) return "Its copy is not trusted.";
  if (!missing.empty() || opened_.replica.trusts_content) return {};
  const Result<void> health = engine().check_health();
  return health || !is_fault_of_files(health.error()) ? "" : health.error().message;
}

void LaneOpener::replay(EntryRange missing) {
  if (missing.empty()) return finish({});
  auto take = [this, missing](const Result<std::vector<Entry>>& entries) {
    if (!entries) return finish(fail(ErrorCode::quarantined, entries.error().message));
    for (const Entry& entry : *entries) {
      if (auto added = replay_->add(entry); !added) return finish(std::move(added));
    }
    replay({.after = entries->back().index, .last = missing.last});
  };
  runtime_.read_some(missing.after + 1, missing.last, [this, take](auto entries) {
    runtime_.node().post([take, entries = std::move(entries)] { take(entries); });
  });
}

void LaneOpener::finish(Result<void> result) {
  const bool has_replayed = replay_.has_value();
  replay_.reset();
  if (has_replayed && result && !engine().missing_entries().empty())
    result = fail(ErrorCode::quarantined, "The log does not lead to its copy.");
  if (has_replayed && !result && is_fault_of_files(result.error())) {
    opened_.repair_reason = result.error().message;
    result = {};
  }
  if (result && !opened_.repairs()) opened_.start.applied = engine().get_version();
  Result<OpenedLane> opened = result ? Result<OpenedLane>(std::move(opened_)) : fail(result);
  // The files must be closed before anybody may open them again.
  opened_.replica = {};
  runtime_.node().post(
      [done = std::move(done_), opened = std::move(opened)]() mutable { done(std::move(opened)); });
}

}  // namespace quorate
