// A witness: a voter with a log but no content, for clusters with two data nodes. It keeps the
// entries that it has acknowledged, so that a data node that was away can get them. It campaigns
// only if no data node seems able to win, and then transfers leadership to one at once.
//
// Threads: everything runs on the consensus executor; members marked [any] may be called from any
// thread.
#pragma once

#include <atomic>
#include <memory>

#include "core/cluster/cluster_config.hpp"
#include "core/node/link_watch.hpp"
#include "core/node/node.hpp"
#include "core/node/removal_check.hpp"
#include "core/storage/space_reserve.hpp"

namespace quorate {

class WitnessNode final : public MessageReceiver, public Node, private ConsensusListener {
 public:
  struct Options {
    NodeId id;
    std::string cluster_id;
    CoreLimits limits;
    Timing timing;
    std::unique_ptr<LogStore> log;
    // Null: free disk space is not checked.
    std::shared_ptr<SpaceReserve> space = {};
    Executor& consensus;
    Transport& transport;
    NodeObserver& observer;
    // Tests only.
    std::optional<Rule> broken = {};
  };

  // Errors: io_error, corrupt.
  static Result<std::unique_ptr<WitnessNode>> open(Options options);

  // [any]
  void start();
  // [any] Then stop the executor, then destroy the node.
  void stop();

  // [any]
  void receive(Message message) override;
  // [any]
  void on_unreachable(const NodeId& node) override;

  // The Node interface, all [any].
  const NodeId& id() const override { return options_.id; }
  Leadership leadership() const override { return driver_->leadership(); }
  bool reaches(const NodeId& node) const override { return options_.transport.is_reachable(node); }
  void send_call(const NodeId& to, Call call) override;
  Index applied_index() const override { return driver_->view().commit; }
  Index known_commit() const override { return driver_->known_commit(); }
  bool has_caught_up() const override;
  const std::string& cluster_id() const override { return options_.cluster_id; }
  ClusterStatus status() const override;
  std::shared_ptr<const ClusterSettings> settings() const override;

  // [any]
  ConsensusDriver::View consensus_view() const { return driver_->view(); }
  // [any]
  std::uint64_t views_published() const { return driver_->views_published(); }

 private:
  explicit WitnessNode(Options options) : options_(std::move(options)) {}
  void on_committed(Committed) override {}
  void on_leadership(Leadership) override {}
  void on_log_failure(Error error) override;
  void on_snapshot_wanted(NodeId leader, SnapshotOffer offer) override;
  void sweep();
  void report(const ConsensusDriver::View& view);
  void compact_below(const NodeId& leader, Index index);
  void answer(const NodeId& from, Call& call);
  void go_down(NodeState state, Error why);

  Options options_;
  std::unique_ptr<ConsensusDriver> driver_;
  std::shared_ptr<Outbox> outbox_;
  std::optional<RemovalCheck> removal_;
  LinkWatch links_;
  std::atomic<bool> down_ = false;
};

}  // namespace quorate
