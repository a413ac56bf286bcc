// Finds out which entries of an earlier release are committed. A node cannot tell by itself: its
// log may lack acknowledged entries, or end with some that no majority ever had. So it takes part
// in Raft with its log alone, until an entry of a present leader's term is committed (Raft §5.4.2).
// No earlier release's entry can follow that one. The other members may be at the door too, or
// already serve.
//
// Threads: the public functions are for one thread. Raft runs on a thread of its own.
#pragma once

#include <map>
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
    // The position of the node's database; nullopt if the door applies no entries to it.
    std::optional<Position> applied;
  };

  explicit LogAgreement(Options options) : options_(std::move(options)) {}
  ~LogAgreement() override { stop(); }
  LogAgreement(const LogAgreement&) = delete;
  LogAgreement& operator=(const LogAgreement&) = delete;

  // Keeps the node taking part; call it often. Returns true once the end of the earlier release's
  // log is known. Errors: those of the log.
  Result<bool> advance();

  // Precondition of the rest: advance() has succeeded.
  const NodeId& id() const { return options_.id; }
  ConsensusView view() const { return driver_->view(); }
  Index commit() const;
  // The index up to which a database of 0.1 must be brought. nullopt if the log does not continue
  // the database, which therefore has to be replaced by a snapshot.
  std::optional<Index> last_to_apply() const;

  // Returns the next committed entries, or none for now. Errors: not_found (compacted), io_error.
  Result<std::vector<Entry>> read(Index first, Index last);
  // Returns the index of the entry, or nullopt if Raft has refused it. Error: io_error.
  Result<std::optional<Index>> propose(Term term, EntryKind kind, std::string payload);
  void transfer(const NodeId& to) { driver_->transfer(to); }

  bool reaches(const NodeId& node) const { return options_.transport.is_reachable(node); }
  void send(const NodeId& to, ContentReport report) const;
  // The latest that each node has sent.
  std::map<NodeId, ContentReport> reports() const;

 private:
  Result<void> start();
  void stop();
  // `start` passes its argument to the driver as a callback. nullopt: the driver has stopped.
  template <typename Answer>
  Result<std::optional<Answer>> ask_driver(const auto& start) const;

  void on_committed(Committed committed) override;
  void on_leadership(Leadership) override {}
  void on_log_failure(Error error) override;
  void on_snapshot_wanted(NodeId leader, SnapshotOffer offer) override;
  void receive(Message message) override;
  void on_unreachable(const NodeId& node) override { driver_->peer_lost(node); }

  Options options_;
  std::unique_ptr<ThreadExecutor> executor_;
  std::unique_ptr<ConsensusDriver> driver_;
  Instance instance_ = 0;
  bool is_agreed_ = false;

  // Guards the members below.
  mutable std::mutex mutex_;
  Position committed_;
  Index last_former_ = 0;
  std::optional<SnapshotOffer> offer_;
  std::optional<Error> failure_;
  std::map<NodeId, ContentReport> reports_;
};

}  // namespace quorate::door
