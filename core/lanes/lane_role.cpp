#include "core/lanes/lane_role.hpp"

#include "core/catalog/database_meta.hpp"

namespace quorate {

// The empty database that takes the place of unusable files is older than the catalog requires,
// unless the log still has all that they held.
Result<void> LaneRole::open_files(OpenedLane& opened) {
  // Read first: a later checkpoint requires more of the files, and never less.
  opened.start.log_base = services_.checkpoints.index();
  opened.replica.may_defer = true;
  opened.replica.repair |= services_.store.is_marked_unusable(opened.record.info.id);
  Result<void> done = open_own_files(opened);
  if (done || !is_fault_of_files(done.error())) return done;
  opened.replica.snapshots.reset();
  opened.replica.engine.reset();
  services_.listener.on_lane_down(opened.record.info, NodeState::quarantined, done.error());
  if (auto moved = services_.store.set_aside(opened.record.info.id); !moved) return moved;
  return open_own_files(opened);
}

Result<void> LaneRole::open_own_files(OpenedLane& opened) const {
  auto files = services_.store.open(opened.record.info.id);
  if (!files) return fail(files);
  ReplicatedEngine& engine = *files->engine;
  opened.replica.engine = std::move(files->engine);
  opened.replica.snapshots = std::move(files->snapshots);
  auto meta = engine.read_meta();
  const auto members = services_.consensus.view().membership;
  if (!meta && is_fault_of_files(meta.error()) && engine.get_version().index != 0 &&
      is_only_data_node(members ? *members : services_.catalog.cluster()->membership,
                        services_.node.id())) {
    // The engine may be able to mend its state.
    Result<void> mended = engine.confirm_content();
    if (!mended && !is_fault_of_files(mended.error())) return mended;
    meta = engine.read_meta();
    if (!meta && !mended) return mended;
  }
  if (!meta) return fail(meta);
  const ClusterMeta first =
      first_meta(services_.node.cluster_id(), services_.node.id(), opened.record);
  if (*meta && (*meta)->cluster_id == first.cluster_id) return {};
  const Result<bool> is_new = *meta ? false : engine.is_empty();
  if (!is_new) return fail(is_new);
  if (!*is_new) return fail(ErrorCode::corrupt, "Its files are those of another database.");
  return engine.write_meta(first);
}

void LaneRole::report(const NodeRuntime& node, const LaneParts& lane) {
  const NodeId& leader = lane.cluster.leadership.leader;
  if (leader.empty() || leader == node.id()) return;
  node.send(leader, AppliedReport{.applied = lane.cluster.applied,
                                  .state = lane.health.state(),
                                  .doubt = lane.replica.doubt(),
                                  .detail = lane.health.detail()});
}

}  // namespace quorate
