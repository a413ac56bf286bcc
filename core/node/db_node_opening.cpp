// What a node finds in its files when it is opened, and whether it can trust it.
#include <algorithm>
#include <utility>

#include "core/node/db_node.hpp"
#include "core/node/log_replay.hpp"

namespace quorate {

struct DbNode::Opened {
  ClusterMeta meta;
  StoredLog log;
  // The last position that is certainly committed. While the content is being repaired, the leader
  // tells what follows.
  Position applied;
  bool repairs = false;
  bool fits_log = true;
  std::string repair_reason = {};
};

Result<std::unique_ptr<DbNode>> DbNode::open(Options options) {
  if (auto installed = SnapshotTransfer::install(options); !installed) return fail(installed);
  auto meta = options.engine->read_meta();
  if (!meta) return fail(meta);
  if (!*meta)
    return fail(ErrorCode::corrupt,
                "the database of node " + options.node.id + " has no _cluster_meta");
  auto stored = options.log->load();
  if (!stored) return fail(stored);
  if (!stored->belongs_to_cluster())
    return fail(ErrorCode::corrupt,
                "the log of node " + options.node.id + " belongs to no cluster");
  const EntryRange missing = options.engine->missing_entries();
  const Index applied = (*meta)->applied.index;
  const Index lowest = missing.empty() ? applied : std::min(applied, missing.after);
  const Index highest = missing.empty() ? applied : std::max(applied, missing.last);
  const bool is_ahead = highest > stored->last_index;
  if (is_ahead && !options.repair && options.broken != Rule::notice_lost_end) {
    return fail(ErrorCode::corrupt,
                "the log of node " + options.node.id +
                    " has lost entries that its database holds; it must not vote");
  }
  Opened opened{.meta = std::move(**meta), .log = std::move(*stored)};
  opened.fits_log = opened.log.base.index <= lowest && !is_ahead;
  if (options.repair) {
    opened.repair_reason = "Its copy is not trusted.";
  } else if (!opened.fits_log) {
    opened.repair_reason = "Its database is at index " + std::to_string(lowest) +
                           ", but its log holds " + std::to_string(opened.log.base.index + 1) +
                           " to " + std::to_string(opened.log.last_index) + ".";
  } else if (!missing.empty() && options.broken != Rule::replay_missing_entries) {
    const auto replayed = replay_entries(missing, *options.log, *options.engine);
    if (!replayed && replayed.error().code != ErrorCode::quarantined) return fail(replayed);
    if (!replayed) opened.repair_reason = replayed.error().message;
    meta = options.engine->read_meta();
    if (!meta && replayed) return fail(meta);
    if (meta && *meta) opened.meta = std::move(**meta);
  }
  if (auto accounts = decode_accounts(opened.meta.accounts); !accounts) return fail(accounts);
  opened.repairs = !opened.repair_reason.empty();
  opened.applied = opened.repairs ? opened.log.base : opened.meta.applied;
  return std::unique_ptr<DbNode>(new DbNode(std::move(options), std::move(opened)));
}

DbNode::DbNode(Options options, Opened opened)
    : node_(std::move(options), *this, opened.meta.cluster_id, opened.log.instance),
      outcomes_(node_, opened.applied.index, opened.log.hard_state.term),
      verifier_(node_),
      reads_(node_, verifier_),
      snapshots_(node_, verifier_, opened.fits_log),
      transfer_(node_),
      members_(node_, transfer_),
      restore_(node_, outcomes_),
      space_(node_),
      checkpoints_(node_, snapshots_),
      writes_(node_, outcomes_, members_, transfer_, restore_, space_),
      applier_(node_, outcomes_, verifier_, restore_, space_, checkpoints_, writes_.decider()),
      calls_(node_, outcomes_, verifier_, reads_, members_, writes_),
      switch_(
          node_, outcomes_, verifier_, members_,
          [this](Submission&& own) { writes_.submit(std::move(own)); }, opened.applied.index) {
  const Options& own = node_.options;
  node_.mode = opened.meta.mode;
  node_.set_accounts(decode_accounts(opened.meta.accounts).value());
  const Membership& membership = opened.meta.membership;
  node_.membership = membership.members.empty() ? opened.log.membership : membership;
  node_.applied = opened.applied;
  node_.applied_index = opened.applied.index;
  node_.durable = opened.log.base.index;
  node_.state = opened.repairs ? NodeState::repairing : NodeState::running;
  node_.explain(NodeContext::Topic::state, opened.repair_reason);
  if (own.is_altered) verifier_.doubt_copies();
  RaftConfig raft = raft_config(id(), node_.instance, own.timing, own.limits, own.broken);
  raft.has_content = !opened.repairs;
  node_.driver =
      std::make_unique<ConsensusDriver>(ConsensusDriver::Options{.raft = std::move(raft),
                                                                 .executor = own.consensus,
                                                                 .transport = own.transport,
                                                                 .log = *own.log,
                                                                 .listener = *this,
                                                                 .applied = opened.applied.index,
                                                                 .delivers = !opened.repairs},
                                        std::move(opened.log));
  node_.publish();
}

}  // namespace quorate
