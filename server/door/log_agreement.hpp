// Finds out which entries of Quorate 0.1 are committed. A node cannot tell by itself: its log may
// lack acknowledged entries, or end with some that no majority ever had. So it takes part in Raft
// with its log alone, until an entry of a present leader's term is committed (Raft §5.4.2). No
// entry of 0.1 can follow that one. The other members may be at the same step, or already serve.
//
// Threads: the public functions are for one thread. Raft runs on a thread of its own.
#pragma once

#include <memory>
#include <mutex>
#include <optional>

#include "core/cluster/cluster_config.hpp"
#include "core/node/consensus_driver.hpp"
#include "core/runtime/thread_executor.hpp"

namespace quorate::door {

class LogAgreement final : ConsensusListener, MessageReceiver {
 public:
  struct Options {
    NodeId id;
    const ClusterConfig& config;
    // Must not be used elsewhere while this object exists.
    LogStore& log;
    LocalTransport& transport;
    // The position of the node's database. nullopt if the node only votes, because it has no
    // entries of 0.1 to apply.
    std::optional<Position> applied;
  };

  explicit LogAgreement(Options options) : options_(std::move(options)) {}
  ~LogAgreement() override { stop(); }
  LogAgreement(const LogAgreement&) = delete;
  LogAgreement& operator=(const LogAgreement&) = delete;

  // Keeps the node taking part; call it often. Returns true once the node needs nothing more from
  // the others. Errors: those of the log.
  Result<bool> advance();

  // The index up to which the database must be brought. nullopt if the log does not continue the
  // database, which therefore has to be replaced by a snapshot. Valid once advance() returned true.
  std::optional<Index> last_to_apply() const;

 private:
  Result<void> start();
  void stop();

  void on_committed(Committed committed) override;
  void on_leadership(Leadership) override {}
  void on_log_failure(Error error) override;
  void on_snapshot_wanted(NodeId leader, SnapshotOffer offer) override;
  void receive(Message message) override;
  void on_unreachable(const NodeId& node) override { driver_->peer_lost(node); }

  Options options_;
  std::unique_ptr<ThreadExecutor> executor_;
  std::unique_ptr<ConsensusDriver> driver_;
  bool is_agreed_ = false;

  // Guards the members below.
  mutable std::mutex mutex_;
  Position committed_;
  Index last_former_ = 0;
  std::optional<SnapshotOffer> offer_;
  std::optional<Error> failure_;
};

}  // namespace quorate::door
