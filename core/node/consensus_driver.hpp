// Carries out the effects of the Raft core: writes the log, sends messages, runs the timers, and
// delivers committed entries.
//
// Threads. All work runs on the given executor (the consensus thread), one task at a time, and log
// writes block it. Members marked [any] may be called from any thread and return immediately.
// Events that arrive during a log write are handled together and share the next write: this is
// group commit, for followers and leader alike.
#pragma once

#include <atomic>
#include <functional>
#include <limits>
#include <mutex>
#include <unordered_map>

#include "core/consensus/raft.hpp"
#include "core/node/log_room.hpp"
#include "core/runtime/executor.hpp"
#include "core/services/consensus.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

struct Committed {
  std::vector<Entry> entries;
  // On the leader: the index up to which each other member's log is known to match.
  std::map<NodeId, Index> matches;
};

// Called on the consensus thread; must not block.
class ConsensusListener {
 public:
  virtual ~ConsensusListener() = default;
  // Delivers committed entries in log order, each exactly once.
  virtual void on_committed(Committed committed) = 0;
  virtual void on_leadership(Leadership leadership) = 0;
  // The log failed, and the driver has stopped for good.
  virtual void on_log_failure(Error error) = 0;
  // The leader has compacted the entries that this node needs next, so the node needs a snapshot of
  // offer.base or later. Called repeatedly until it has one.
  virtual void on_snapshot_wanted(NodeId leader, SnapshotOffer offer) = 0;
  // As leader: this member reports a different instance than the one in the log. It has lost its
  // files or, if it was replaced already, has got them back.
  virtual void on_other_instance(NodeId, Instance) {}
  // The leader's log contradicts entries that are committed on this node.
  virtual void on_log_conflict() {}
  // Asked before every step. Returns true if the node's database does not respond, so that another
  // node should lead.
  virtual bool check_stalled() { return false; }
  // The size of the delivered entries that are not applied yet, and how much memory they take.
  virtual std::size_t unapplied_bytes() const { return 0; }
  virtual std::size_t waiting_bytes() const { return 0; }
};

class ConsensusDriver final : public Consensus {
 public:
  struct Options {
    RaftConfig raft;
    Executor& executor;
    Transport& transport;
    LogStore& log;
    ConsensusListener& listener;
    // The entries up to this index are known to be committed.
    Index applied = 0;
    // Entries up to this index are not delivered again. At most `applied`, which is the default.
    std::optional<Index> delivered = {};
    // False for a witness, and while the cluster's state is unknown: committed entries are not
    // delivered.
    bool delivers = true;
    // Limit for entries that are delivered but not yet applied; one read may exceed it.
    std::size_t delivery_bytes = 16UL * 1024 * 1024;
  };

  // `stored` is the result of log.load().
  ConsensusDriver(Options options, StoredLog stored);

  // [any]
  void start();
  // [any] Starts no more work; a running task still finishes.
  void stop();

  // [any]
  void propose(Proposal proposal, ProposalCallback done) override;
  // [any]
  void read_index(ReadCallback done) override {
    read_index(std::move(done), std::numeric_limits<std::int64_t>::max());
  }
  // [any] The answer is also unconfirmed if expire_reads() finds that the deadline has passed.
  void read_index(ReadCallback done, std::int64_t deadline_us);
  // [any]
  void expire_reads(std::int64_t now_us);
  // [any]
  void receive(NodeId from, Instance instance, RaftBody body);
  // [any]
  void read(Index index, std::move_only_function<void(Entry)> done) override;
  // [any]
  void read_some(Index first, Index last, EntriesCallback done) override;
  // [any] Reports that the connection to this node was closed.
  void peer_lost(NodeId node);
  // [any] Transfers leadership, if this node is the leader and `to` can take over.
  void transfer(NodeId to);
  // [any] Starts an election at once, unless there is an active leader.
  void campaign();
  // [any] Steps down, if this node still leads in that term, and lets the others campaign first.
  void resign(Term term);
  // [any] Compacts the log up to this index, which must be applied and durable in the database.
  void compact(Index index);

  using View = ConsensusView;
  // [any]
  View view() const override;
  // [any] On a leader with a valid lease: returns an index after which a read sees everything that
  // was acknowledged an election timeout ago, and usually everything. nullopt: only read_index()
  // can tell whether this node still leads.
  std::optional<Index> leased_index() const;
  // [any] The highest index known to be committed.
  Index known_commit() const { return known_commit_; }
  // [any] Number of views published so far. While it stays the same, so does view().
  std::uint64_t views_published() const { return views_published_; }
  // [any] Same as view().leadership, but cheaper.
  Leadership leadership() const;

 private:
  struct WaitingRead {
    ReadCallback done;
    std::int64_t deadline_us = 0;
  };

  void enqueue(Event event);
  void run();
  void step(std::span<const Event> events);
  void fail_log(Error error);
  void ask_for_reads();
  void gather_reads(std::size_t answered);
  void fail_reads();
  void carry_out(Effects effects);
  void send(std::vector<RaftMessage>& messages);
  void answer(Effects& effects);
  Result<void> keep_within_disk(std::vector<Event>& events);
  void deliver();
  void publish();
  void arm_timer();

  Options options_;
  Raft raft_;

  std::atomic<bool> stopped_ = false;

  // Guards the five members below.
  mutable std::mutex mutex_;
  std::vector<Event> events_;
  bool run_posted_ = false;
  std::uint64_t next_id_ = 1;
  std::unordered_map<std::uint64_t, ProposalCallback> proposals_;
  std::unordered_map<std::uint64_t, std::vector<WaitingRead>> reads_;
  // Guarded by mutex_. Reads for which Raft has not been asked yet.
  std::vector<WaitingRead> next_reads_;
  bool has_read_timer_ = false;
  bool is_gathering_reads_ = false;

  mutable std::mutex view_mutex_;
  // Guarded by view_mutex_.
  View view_;
  std::atomic<std::uint64_t> views_published_ = 0;
  std::atomic<TimeUs> lease_until_ = 0;
  std::atomic<Index> term_start_ = 0;
  std::atomic<Index> known_commit_ = 0;

  // Everything below is used only on the consensus thread.
  Index commit_ = 0;
  Index delivered_ = 0;
  Leadership reported_;
  // 0 if no timer is armed.
  TimeUs timer_armed_for_ = 0;
  LogRoom room_;
};

}  // namespace quorate
