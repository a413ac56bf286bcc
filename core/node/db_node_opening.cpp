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
          .writer = options.lane_timers,
          .readers = options.readers,
          .transport = options.transport,
          .broken = options.broken};
}

ConsensusDriver::Options driver_options(const NodeOptions& options, Instance instance,
                                        const OpenedReplica& opened, const LanesStart& lanes,
                                        ConsensusListener& listener) {
  RaftConfig raft =
      raft_config(options.node.id, instance, options.timing, options.limits, options.broken);
  raft.has_content = lanes.is_active;
  return {.raft = std::move(raft),
          .executor = options.consensus,
          .transport = options.transport,
          .log = *options.log,
          .listener = listener,
          .applied = opened.start.applied.index,
          .delivered = lanes.delivered.index,
          .delivers = lanes.is_active};
}

}  // namespace

Result<std::unique_ptr<DbNode>> DbNode::open(Options options) {
  ReplicaOptions replica{.engine = std::move(options.engine),
                         .snapshots = std::move(options.snapshots),
                         .repair = options.repair,
                         .is_altered = options.is_altered,
                         .part_bytes = options.part_bytes,
                         .writer_cpu_us = options.writer_cpu_us};
  auto opened = load_replica(replica, *options.log, options.node.id, options.broken);
  if (!opened) return fail(opened);
  if (opened->meta.membership.members.empty()) opened->meta.membership = opened->log.membership;
  auto lanes = load_lanes(*options.databases, opened->log, opened->meta, opened->start.applied,
                          !opened->repairs(), options.broken);
  if (!lanes) return fail(lanes);
  return std::unique_ptr<DbNode>(
      new DbNode(std::move(options), std::move(replica), std::move(*opened), std::move(*lanes)));
}

DbNode::DbNode(Options options, ReplicaOptions replica, OpenedReplica opened, LanesStart lanes)
    : options_(std::move(options)),
      node_(runtime_options(options_, opened)),
      cluster_(node_),
      health_(lanes.is_active ? NodeState::running : NodeState::repairing, *this),
      driver_(driver_options(options_, node_.instance(), opened, lanes, *this),
              std::move(opened.log)),
      transfer_(node_, cluster_, driver_, [this] { wake(); }),
      members_(node_, cluster_, health_, driver_, *this, followers_, transfer_, options_.transport,
               options_.dual_write_degrade),
      space_(node_, cluster_, driver_, options_.space.get()),
      lanes_(lane_options(), std::move(lanes),
             {.record = {},
              .replica = std::move(replica),
              .start = opened.start,
              .repair_reason = opened.repair_reason}),
      stall_watch_(lanes_.anchor().stall_watch()),
      publisher_(node_, cluster_, driver_, lanes_.anchor(), followers_),
      reads_(node_, driver_, lanes_),
      compactor_(node_, cluster_, driver_, lanes_),
      scrubber_(node_, cluster_, health_, driver_, *options_.log, options_.consensus, lanes_,
                compactor_),
      state_changes_(node_, driver_, *this, lanes_.catalog(), lanes_.changes()),
      calls_(node_, cluster_, accounts_, driver_, publisher_, members_, state_changes_, lanes_,
             reads_),
      outbox_(
          std::make_shared<Outbox>(options_.transport, options_.observer, id(), node_.instance())) {
  cluster_.membership = catalog().cluster()->membership;
  // A fetched catalog may tell of a promotion that the databases have not reached.
  if (is_voter_in(cluster_.membership) && !is_voter_in(opened.meta.membership))
    reads_.require(catalog().cluster()->main_index);
  publish();
  follow_cluster();
}

LaneOptions DbNode::lane_options() {
  return {.node = node_,
          .cluster = cluster_,
          .accounts = accounts_,
          .consensus = driver_,
          .router = *this,
          .listener = *this,
          .members = members_,
          .store = *options_.databases,
          .pool = options_.lanes,
          .timers = options_.lane_timers,
          .writer = options_.writer,
          .main_files = options_.main_files,
          .writer_cpu_us = options_.writer_cpu_us,
          .reserve = options_.space.get(),
          .part_bytes = options_.part_bytes};
}

}  // namespace quorate
