// Takes closed batches through the log, until each is committed, abandoned or given back.
//
// A batch builds on those before it, so it is proposed only after the log has accepted them. By log
// matching (Raft §5.3), it then cannot be committed without them. If one is lost, so are all after
// it, and the draft is dropped.
//
// Threads: the writer thread.
#pragma once

#include <string>

#include "core/node/prepare_round.hpp"
#include "core/node/space_keeper.hpp"
#include "core/node/write_responder.hpp"

namespace quorate {

class BatchDecider {
 public:
  static constexpr std::size_t kMostInFlight = 4;

  BatchDecider(NodeContext& node, SpaceKeeper& space, PendingWrites& pending,
               WriteResponder& responder)
      : node_(node), space_(space), pending_(pending), responder_(responder), round_(node) {}

  // Whether another batch may follow those in flight now.
  bool has_room() const;
  // Starts to commit the batch that was open in the draft, or an entry of another kind that has its
  // payload. May take the node down.
  void decide(WriteBatch batch);

  // --- for the component that applies committed entries ---
  // In dual_write, the other data nodes commit before the leader. Returns true while it should
  // still wait for them, which is limited by Timing::commit_wait.
  bool waits_for_followers(const Entry& entry);
  bool is_deciding() const { return !pending_.in_flight.empty(); }
  bool has_in_flight(BatchId id) const;
  // The entry is committed, and this node will apply it next. Reads on this node wait for it, so
  // the clients need not.
  void answer_before_applying(const Entry& entry);
  // The entry has been applied. If it was proposed here, its batch continues or completes. If it
  // took the place of what was proposed here, all in flight were definitely not applied and are
  // returned.
  void settle(const Entry& entry);
  // The entry is committed, although this node cannot apply it. Answers its batch, if it is in
  // flight here.
  void complete_unapplied(const Entry& entry);

  // --- from other nodes ---
  void handle(const NodeId& from, PrepareReply& reply);
  // Repeats the prepare request to a node that has come up and may have missed it.
  void on_report(const NodeId& from) const { round_.remind(from); }
  // Proposes or abandons a batch that the other nodes are asked to hold, once that is clear.
  void check_prepares();

  // --- deadlines and the end of leadership ---
  void expire(std::int64_t now_us);
  // Returns what was definitely not applied, to be retried on the new leader. What the new leader
  // may still commit stays in flight until the log shows the outcome.
  void on_leadership_lost();
  // Fails what is in flight, with an unknown outcome if it may still be committed.
  void fail_deciding(const std::string& why);

 private:
  // These act on the last batch in flight.
  void send_part();
  void prepare_everywhere(BatchRecord record);
  void propose();
  void fail_changes(const Error& error);
  void refuse_for_space();
  void abandon(const Error& error);
  std::vector<Submission> withdraw();

  void on_proposal(std::uint64_t proposal, const ProposalAnswer& answer);
  WriteBatch* batch_of(const Entry& entry);
  void complete_first();
  WriteBatch remove_last();
  void drop_draft();
  void give_back_from(std::size_t first);
  void turn_soon() const;

  NodeContext& node_;
  SpaceKeeper& space_;
  PendingWrites& pending_;
  WriteResponder& responder_;
  PrepareRound round_;
  std::uint64_t proposals_ = 0;
};

}  // namespace quorate
