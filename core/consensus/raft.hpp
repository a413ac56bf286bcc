// The consensus core: Raft as a pure step function, with no clock, thread, I/O, coroutine, callback
// or randomness of its own. Everything it knows arrives in events, and everything it wants done is
// returned as effects. The one exception is that it reads stored entries back through RaftLog.
//
// The caller must carry out Effects in this order: send_now may leave at once; then write `log`
// durably; then `send`; then report Persisted; then act on committed, reads and proposals.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "core/consensus/raft_log.hpp"
#include "core/consensus/rules.hpp"

namespace quorate {

struct RaftConfig {
  NodeId id;
  Instance instance = 0;
  // False while the node's data is being repaired. It then leads only to hand leadership over, like
  // a witness.
  bool has_content = true;
  TimeUs heartbeat_us = 50'000;
  TimeUs election_timeout_us = 600'000;
  // How long followers may not know that entries are committed. Under load the next entries tell
  // them, which saves half of all messages. Also how long a read waits for the quickest followers,
  // before the others are asked too.
  TimeUs commit_notice_us = 1'000;
  // While entries follow each other faster than this, a follower that the majority does not
  // need gets them together, at this interval. It gets them after commit_notice_us if no more come,
  // so a follower that fails delays a commit by that much.
  TimeUs spare_interval_us = 5'000;
  // Size of the entries in one AppendRequest.
  std::size_t max_append_bytes = 1024UL * 1024;
  // Limits on what is sent to one follower and not acknowledged yet.
  std::size_t max_in_flight_bytes = 8UL * 1024 * 1024;
  std::size_t max_in_flight_messages = 64;
  // A rule to break, in tests only.
  std::optional<Rule> broken = {};
};

// --- events ---
struct Tick {
  TimeUs now = 0;
  // Fresh in every tick; the core's only source of randomness.
  std::uint64_t random = 0;
  // The node's database does not respond, for example because its disk hangs.
  bool is_stalled = false;
};
struct Received {
  RaftMessage message;
};
// Appends an entry, if this node is the leader in exactly `term`.
struct Proposal {
  // Assigned by the driver.
  std::uint64_t id = 0;
  Term term = 0;
  EntryKind kind = EntryKind::batch;
  std::shared_ptr<const std::string> payload;
  // The proposer waits for the followers to apply the entry, so they are told at once that it is
  // committed.
  bool is_awaited = false;
  // Its client does not read it from a follower's copy. The followers then wait spare_interval_us
  // instead of commit_notice_us, which is long enough for that client's next entry. A follower that
  // fails also delays its commit by that much.
  bool is_unhurried = false;
  DatabaseId database = kMainDatabase;
};
// The log write of an earlier step is durable.
struct Persisted {
  Term hard_term = 0;
  Position last;
};
// Requests an index that makes a read linearizable once it has been applied.
struct ReadRequest {
  std::uint64_t id = 0;
};
struct Compacted {
  Position base;
};
// The connection to this node was closed. If it is the leader, its followers can replace it without
// waiting for the election timeout.
struct PeerLost {
  NodeId node;
};
// Requests leadership transfer to this voter (thesis §3.10). Proposals are refused until it takes
// over, or for an election timeout at most.
struct Transfer {
  NodeId to;
};
// Requests a campaign at once, unless a leader has been heard from. The sender knows that no other
// node is about to campaign.
struct Campaign {};
// Makes the leader of this term step down, and let the others campaign first. If they elect one of
// themselves, the entries that only it has are dropped.
struct Resign {
  Term term = 0;
};
using Event = std::variant<Tick, Received, Proposal, Persisted, ReadRequest, Compacted, PeerLost,
                           Transfer, Campaign, Resign>;

// --- effects ---
enum class Refusal {
  none,
  // This node is not the leader in that term.
  not_leader,
  // Leadership is being transferred to another node.
  transferring,
  // Membership change: an earlier change, or the leader's first entry, is not committed yet.
  change_pending,
  // Membership change: it affects more than one voter.
  change_too_big,
  // Membership change: a new voter was not a learner before, or has not caught up.
  not_caught_up,
};
struct ProposalAnswer {
  std::uint64_t id = 0;
  // Unless this is `none`, nothing was appended.
  Refusal refusal = Refusal::none;
  // Position of the appended entry. It is not committed until `committed` reaches it.
  Position position = {};
};
struct ReadAnswer {
  std::uint64_t id = 0;
  // False if this node is not the leader, or no longer.
  bool confirmed = false;
  Index index = 0;
};

struct Effects {
  // Messages that do not depend on a write.
  std::vector<RaftMessage> send_now;
  LogWrite log;
  // Messages that may be sent only after `log` is durable.
  std::vector<RaftMessage> send;
  // Entries up to this index are committed, and durable here; 0 means no change.
  Index committed = 0;
  std::vector<ProposalAnswer> proposals;
  std::vector<ReadAnswer> reads;
  // The leader has compacted the entries that this node needs next.
  std::optional<SnapshotOffer> snapshot_wanted;
  // Leader: a member uses a different instance from the one in the log.
  std::optional<std::pair<NodeId, Instance>> other_instance;
  // The leader has different entries where this node's are committed.
  bool is_contradicted = false;
};

class Raft {
 public:
  // `applied` is the last entry in the database, so everything up to it is known to be committed.
  Raft(RaftConfig config, StoredLog stored, LogStore& store, Index applied);

  // Processes events that arrived together, in order. Pure, except for reading stored entries.
  Effects step(std::span<const Event> events);

  Role role() const { return role_; }
  Term term() const { return hard_.term; }
  // The leader of the current term; empty if unknown.
  const NodeId& leader() const { return leader_; }
  Index commit_index() const { return commit_; }
  // The commit index last heard from a leader since this node started, which shows how far it has
  // to catch up; 0 if none was heard.
  Index leader_commit() const { return leader_commit_; }
  // When a leader was last heard from; 0 if not since this node started.
  TimeUs last_leader_contact() const { return last_leader_contact_; }
  const RaftLog& log() const { return log_; }
  // Leader: the first entry of its term. The leader's own writes begin after this entry is applied.
  Index term_start() const { return term_start_; }
  // Leader: until this time, no other node can have committed anything that this leader does not
  // know, unless a voter forgot this leader because it crashed or lost the connection. 0 if there
  // is no lease.
  TimeUs lease_until() const;
  // The latest time for the next Tick.
  TimeUs next_deadline() const;

  struct PeerView {
    // Its log is durable and equal to the leader's up to here. Goes back if its files do.
    Index match = 0;
    TimeUs last_contact = 0;
    // The entries it needs next have been compacted.
    bool needs_snapshot = false;
    // It has responded in this term.
    bool answered = false;
  };
  // Leader: what it knows about the other members.
  std::map<NodeId, PeerView> peers() const;

 private:
  // A leader's view of one follower. As in etcd's progress tracking, it probes until the logs are
  // known to agree, and then pipelines.
  struct Progress {
    std::uint64_t match = 0;
    // The leader's round when `match` last grew. A request of a later round left after that.
    std::uint64_t matched_in_round = 0;
    // Replies to earlier rounds may come from before the follower lost entries.
    std::uint64_t trusted_from_round = 0;
    Index next = 1;
    bool probing = true;
    bool probe_sent = false;
    // Last index and size of each unacknowledged request.
    std::deque<std::pair<Index, std::size_t>> in_flight;
    std::size_t in_flight_bytes = 0;
    // Highest leadership round that it has confirmed.
    std::uint64_t round = 0;
    // Enough others were faster to confirm that round, so it is not asked for reads at first.
    bool confirms_late = false;
    TimeUs last_contact = 0;
    bool heartbeat_due = false;
    Index told_commit = 0;
    // Enough others were faster to acknowledge the entries that it has acknowledged last.
    bool is_spare = false;
    // When it was last sent all entries that there were; 0 if some had to be left for later.
    TimeUs supplied_at = 0;
    bool answered = false;
    // How often it was asked to take over from a leader that is not fit to lead.
    std::uint64_t asked_to_lead = 0;
    Instance instance = 0;
    // When to stop sending to a removed member, which must first learn of its removal; 0 for a
    // member.
    TimeUs leaves_at = 0;
  };

  bool enforces(Rule rule) const { return config_.broken != rule; }
  const Membership& membership() const {
    return enforces(Rule::change_rolls_back) ? log_.membership() : latest_membership_;
  }
  bool is_voter() const { return is_voter_in(membership()); }
  bool is_voter_in(const Membership& membership) const;
  bool may_campaign() const;
  // False for a witness, and while the node's data is being repaired or does not respond. Such a
  // node can still lead, so that a log that only it has is not lost to the others. But it campaigns
  // only if no other node seems able to win, and it hands leadership over at once.
  bool is_fit_to_lead() const;

  // raft.cpp
  void on(const Tick& event);
  void on(const Received& event);
  void on(const Proposal& event);
  void on(const Persisted& event);
  void on(const Compacted& event) { log_.compacted(event.base); }
  void on(const PeerLost& event);
  void on(const Transfer& event);
  void on(const Campaign& event);
  void on(const Resign& event);
  void become_follower(Term term, NodeId leader);
  void set_hard_state(HardState hard);
  void append(EntryKind kind, std::shared_ptr<const std::string> payload,
              DatabaseId database = kMainDatabase);
  void append(Entry entry);
  void truncate_from(Index index);
  void advance_commit(Index index);
  void reply(const NodeId& to, RaftBody body) {
    effects_.send.push_back({config_.id, to, std::move(body)});
  }

  // raft_election.cpp
  void reset_election_timer();
  void start_pre_vote();
  void start_election(bool transfer);
  void become_leader();
  void step_down_without_quorum();
  void count_votes();
  void handle(const NodeId& from, const VoteRequest& request);
  void handle(const NodeId& from, const VoteReply& vote);
  bool hears_from_leader() const;
  bool lacks_committed(const Position& last) const;
  void reset_campaign_timer();

  // raft_membership.cpp
  Refusal refusal_of(const Proposal& proposal) const;
  Refusal refusal_of_change(const Membership& next) const;
  bool has_caught_up(const Member& learner) const;
  void follow_membership();
  bool counts(const NodeId& from, Instance instance) const;
  bool is_heard(const RaftMessage& message) const;
  void drive_transfer();
  void hand_over_if_unfit();
  void handle(const NodeId& from, const TimeoutNow& request);
  // Returns whether `agrees` holds for a majority of the voters.
  bool has_majority(const std::function<bool(const NodeId&)>& agrees) const;
  // Returns the highest value that a majority of voters has reached; this node has reached `own`.
  std::uint64_t reached_by_majority(std::uint64_t own, std::uint64_t Progress::* reached) const;

  // raft_replication.cpp
  void handle(const NodeId& from, const AppendRequest& request);
  void handle(const NodeId& from, const AppendReply& answer);
  void handle(const NodeId& from, const SnapshotOffer& offer);
  bool hears_leader(const NodeId& from, Term term);
  bool has_forgotten(const Progress& peer, const AppendReply& answer) const;
  void on_rejection(Progress& peer, const AppendReply& answer);
  void send_appends();
  bool can_wait(const Progress& peer) const;
  bool send_append(const NodeId& to, Progress& peer, bool force);
  void commit_by_counting();
  void tell_commit(bool at_once);
  void request_heartbeats();

  // raft_reads.cpp
  void on(const ReadRequest& event);
  void open_round();
  TimeUs ask_all_at() const;
  void ask_all();
  void count_rounds();
  void fail_reads();

  RaftConfig config_;
  RaftLog log_;
  HardState hard_;
  Role role_ = Role::follower;
  NodeId leader_;
  Index commit_ = 0;
  Index reported_commit_ = 0;
  Index leader_commit_ = 0;

  TimeUs now_ = 0;
  std::uint64_t random_ = 0;
  bool is_stalled_ = false;
  bool started_ = false;
  TimeUs election_deadline_ = 0;
  TimeUs last_leader_contact_ = 0;
  // The last time that a leader was known, or when this node started.
  TimeUs leaderless_since_ = 0;

  std::set<NodeId> votes_;
  // Used if Rule::change_rolls_back is broken.
  Membership latest_membership_;

  // The members below are for the leader only.
  std::map<NodeId, Progress> peers_;
  Index term_start_ = 0;
  TimeUs heartbeat_deadline_ = 0;
  // The latest time to send followers the commit index, and entries that were held back; 0 if they
  // have both.
  TimeUs notice_deadline_ = 0;
  // The followers are told at once when entries up to this one are committed.
  Index awaited_ = 0;
  // The last proposal that was not unhurried.
  Index hurried_ = 0;
  std::uint64_t round_ = 0;
  // This step has already opened a round.
  bool round_opened_ = false;
  struct PendingRead {
    std::uint64_t id = 0;
    Index index = 0;
    std::uint64_t round = 0;
    // When to ask the followers that confirm late; 0 once they have been asked.
    TimeUs ask_all_at = 0;
  };
  std::deque<PendingRead> reads_;
  struct Beat {
    std::uint64_t round = 0;
    TimeUs began = 0;
  };
  // Heartbeats that no majority has answered yet.
  std::deque<Beat> beats_;
  // Start of the last heartbeat that a majority has answered; 0 if there was none in this term.
  TimeUs confirmed_at_ = 0;
  struct Handover {
    NodeId to;
    TimeUs deadline = 0;
    bool told = false;
  };
  std::optional<Handover> handover_;

  Effects effects_;
};

}  // namespace quorate
