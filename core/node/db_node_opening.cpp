// Puts a data node together from what its files hold.
#include <utility>

#include "core/node/db_node.hpp"

namespace quorate {
namespace {

NodeRuntime::Options runtime_options(const NodeOptions& options, const OpenedReplica& opened) {
  return {.id = options.node.id,
          .instance = opened.log.instance,
          .cluster_id = opened.meta.cluster_id,
          .limits = options.limits,
          .timing = options.timing,
          .engine_name = options.engine_name,
          .engine_version = options.engine_version,
          .writer = options.writer,
          .readers = options.readers,
          .transport = options.transport,
          .broken = options.broken};
}

ConsensusDriver::Options driver_options(const NodeOptions& options, Instance instance,
                                        const OpenedReplica& opened, const LanesStart& lanes,
                                        ConsensusListener& listener) {
  RaftConfig raft =
      raft_config(options.node.id, instance, options.timing, options.limits, options.broken);
  raft.has_content = !opened.repairs();
  return {.raft = std::move(raft),
          .executor = options.consensus,
          .transport = options.transport,
          .log = *options.log,
          .listener = listener,
          .applied = opened.start.applied.index,
          .delivered = lanes.delivered.index,
          .delivers = !opened.repairs()};
}

}  // namespace

Result<std::unique_ptr<DbNode>> DbNode::open(Options options) {
  ReplicaOptions replica{.engine = std::move(options.engine),
                         .snapshots = std::move(options.snapshots),
                         .repair = options.repair,
                         .is_altered = options.is_altered,
                         .trusts_content = options.trusts_content,
                         .part_bytes = options.part_bytes,
                         .writer_cpu_us = std::move(options.writer_cpu_us)};
  auto opened = load_replica(replica, *options.log, options.node.id, options.broken);
  if (!opened) return fail(opened);
  if (opened->meta.membership.members.empty()) opened->meta.membership = opened->log.membership;
  auto lanes = load_lanes(*options.databases, opened->log, opened->meta, opened->start.applied,
                          options.broken);
  if (!lanes) return fail(lanes);
  return std::unique_ptr<DbNode>(
      new DbNode(std::move(options), std::move(replica), std::move(*opened), std::move(*lanes)));
}

DbNode::DbNode(Options options, ReplicaOptions replica, OpenedReplica opened, LanesStart lanes)
    : options_(std::move(options)),
      node_(runtime_options(options_, opened)),
      cluster_(node_),
      health_(opened.repairs() ? NodeState::repairing : NodeState::running, *this),
      driver_(driver_options(options_, node_.instance(), opened, lanes, *this),
              std::move(opened.log)),
      publisher_(node_, cluster_, health_, driver_, options_.space.get(), followers_,
                 options_.consensus, options_.api_url),
      transfer_(node_, cluster_, driver_, *this),
      members_(node_, cluster_, health_, driver_, *this, followers_, transfer_, options_.transport,
               options_.dual_write_degrade),
      space_(node_, cluster_, driver_, options_.space.get()),
      replica_(replica_host(), std::move(replica), opened.start),
      lanes_(lane_options(), std::move(lanes), !opened.repairs()),
      reads_(node_, stall_watch_, driver_, replica_, lanes_),
      compactor_(node_, cluster_, health_, driver_, replica_, lanes_),
      scrubber_(node_, cluster_, health_, driver_, *options_.log, options_.consensus, replica_,
                compactor_),
      database_calls_(node_, accounts_, driver_, *this, replica_, lanes_, reads_),
      calls_(node_, cluster_, accounts_, driver_, *this, options_.observer, publisher_, members_,
             replica_, reads_, database_calls_, options_.transport),
      switch_(node_, cluster_, health_, *this, replica_,
              {.hosts_all_members = options_.hosts_all_members,
               .keeps_format = options_.keeps_format,
               .part_bytes = options_.part_bytes,
               .yield_leadership = [this] { members_.yield_leadership(0); }}),
      taken_(opened.start.applied.index) {
  cluster_.mode = opened.meta.mode;
  cluster_.membership = opened.meta.membership;
  cluster_.applied = opened.start.applied;
  accounts_.set(decode_accounts(opened.meta.accounts).value());
  health_.explain(NodeHealth::Topic::state, opened.repair_reason);
  lanes_.on_cluster_change();
  database_calls_.note_main_bytes(replica_.size_bytes());
  publish();
}

LaneOptions DbNode::lane_options() {
  return {.node = node_,
          .cluster = cluster_,
          .accounts = accounts_,
          .consensus = driver_,
          .router = *this,
          .listener = *this,
          .store = *options_.databases,
          .pool = options_.lanes,
          .timers = options_.lane_timers,
          .reserve = options_.space.get(),
          .part_bytes = options_.part_bytes};
}

ReplicaHost DbNode::replica_host() {
  return {.node = node_,
          .cluster = cluster_,
          .accounts = accounts_,
          .health = health_,
          .stall_watch = stall_watch_,
          .consensus = driver_,
          .loop = *this,
          .router = *this,
          .listener = *this,
          .members = members_,
          .write_space = space_,
          .entry_space = space_,
          .reserve = options_.space.get()};
}

}  // namespace quorate
