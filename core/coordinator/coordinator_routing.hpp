// Routes requests to the leader, in this process or another one, and retries until there is an
// answer or the deadline passes. Private to MultiDbCoordinator.
#pragma once

#include <array>
#include <atomic>
#include <condition_variable>
#include <map>
#include <mutex>
#include <shared_mutex>

#include "base/util/guaranteed_callback.hpp"
#include "base/util/tenant_usage.hpp"
#include "core/coordinator/coordinator.hpp"
#include "core/coordinator/write_sequences.hpp"
#include "core/node/db_node.hpp"
#include "core/runtime/executor.hpp"

namespace quorate {

// Shared with pending callbacks, so that it outlives them. Thread-safe.
struct MultiDbCoordinator::Routing : NodeObserver, std::enable_shared_from_this<Routing> {
  explicit Routing(Options given) : options(std::move(given)) {}

  using AccountsCallback = Callback<std::shared_ptr<const Accounts>>;

  struct Slot {
    // Null if the node is down.
    Node* node = nullptr;
    // The same node, if it is a data node.
    DbNode* data = nullptr;
    std::string state = "stopped";
    std::string detail;
  };

  // A request other than a write that only the leader can handle. It may safely be sent twice.
  struct Request {
    CallBody body;
    std::int64_t deadline_us = 0;
    // See Submission::in_doubt.
    bool in_doubt = false;
    DbNode::Answer done;
    RequestContext context = {};
    // See Submission::lost_in_term.
    Term lost_in_term = 0;
    DatabaseId database = kMainDatabase;
  };

  struct PendingQuery {
    bool is_stream() const { return done.index() == 1; }
    void read_early(DbNode& leader);
    void refuse(Error error);

    Query query;
    ReadConsistency consistency;
    Index min_index;
    std::int64_t deadline_us;
    std::variant<GuaranteedCallback<QueryResponse>,
                 GuaranteedCallback<std::unique_ptr<QueryStream>>>
        done;
    std::string node;
    RequestContext context = {};
    DatabaseId database = kMainDatabase;
    // See ReadOptions::is_confirmed.
    bool is_confirmed = false;
    // A fast linearizable query runs on its caller's thread, before the leader is confirmed.
    // Mostly, that result is still the latest afterwards, and no other thread has to run the query.
    bool may_read_early = false;
    std::optional<QueryResponse> early = {};
    // What had been applied before it was read.
    Index early_index = 0;
  };

  // A request that was sent to the leader of `term`, usually in another process, and is not
  // answered yet.
  struct Sent {
    std::variant<Submission, Request> what;
    NodeId to;
    Term term = 0;
    // The node of this process that it was sent through, and that receives the reply.
    NodeId via = {};
    std::int64_t sent_us = 0;
  };

  // --- writes ---
  // The submission counts as outstanding until it is answered.
  void submit(Submission&& submission);
  void route(Submission&& submission);
  void retry(Submission submission);
  void start_over(std::uint64_t sequence);
  bool forward(Submission& submission);
  void on_write_reply(Submission submission, Result<CallResponse> answer);

  // --- other requests to the leader ---
  // The request counts as outstanding until it is answered.
  void ask(Request request);
  void route(Request request);
  bool forward(Request& request);
  void on_answer(Request request, Result<CallResponse> answer);

  // --- reads ---
  void read(PendingQuery pending);
  void read_confirmed(PendingQuery&& pending, Index index);
  void read_unless_late(PendingQuery pending);
  void read_on_node(PendingQuery pending);
  void run_on(DbNode& node, PendingQuery pending);
  void read_on_leader(PendingQuery pending);
  void end_moment(DatabaseId database, std::uint64_t moment);
  void backup(DatabaseId database, std::filesystem::path target, CopyKind kind,
              Callback<Position> done);
  void copy_before_restore(DatabaseId database, ReplacedDataWish wish, Callback<bool> done);

  // --- NodeObserver ---
  void on_returned(std::vector<Submission> submissions) override;
  void on_down(const NodeId& id, NodeState state, Error why) override;
  void on_member_call(MemberCall change, std::int64_t deadline_us, DbNode::Answer done) override;
  void on_database_down(const NodeId& id, const DatabaseInfo& database, NodeState state,
                        const Error& why) override {
    if (options.on_database_down) options.on_database_down(id, database, state, why);
  }
  void on_applied(DatabaseId database) override;
  void on_reply(CallReply reply) override;
  void on_unreachable(const NodeId& node) override;
  void on_call_served(const ServedCall& call) override {
    if (options.on_call_served) options.on_call_served(call);
  }

  // --- what this process knows ---
  // Calls `use` with the leader and returns true, if it is a node of this process. The node is
  // valid only during the call.
  template <typename Use>
  bool with_own_leader(Use use);
  // The same with the node `wanted` or, if that is empty, any node that can read this database,
  // preferably the leader.
  template <typename Use>
  bool with_own_node(const std::string& wanted, DatabaseId database, Use use);
  std::optional<std::pair<NodeId, Term>> remote_leader();
  // Returns what `use` makes of the latest catalog in this process, or its default if there is
  // none.
  template <typename Use>
  auto read_latest_catalog(Use use) const;
  std::uint64_t applied_index(DatabaseId database) const;
  Index known_commit() const;
  ClusterStatus own_status() const;
  ConsistencyMode known_mode() const;
  std::shared_ptr<const Accounts> own_accounts() const;
  std::shared_ptr<const Accounts> known_accounts();
  std::shared_ptr<const Accounts> accounts_of_leader();
  std::shared_ptr<const ClusterSettings> known_settings();
  void latest_accounts(AccountsCallback done);
  void ask_for_accounts();
  Result<std::shared_ptr<const Accounts>> note_accounts(const Result<CallResponse>& answer,
                                                        const Accounts& base,
                                                        std::int64_t asked_at_us);
  void tell_of_own_nodes(ClusterStatus& status) const;

  void later(Task task);
  std::optional<Error> reason_not_to_wait() const;
  bool may_wait_until(std::int64_t deadline_us) const;
  Error leaderless() const;
  void wait_for_leader(std::int64_t deadline_us, Task then);
  void look_for_leader();
  std::uint64_t remember(Sent sent);
  void send(Sent sent, CallBody body, std::int64_t deadline_us);
  void sweep_sent();
  // `is_leader_lost`: its leader has died or hung, rather than given way.
  void try_again(Sent sent, bool is_leader_lost);
  // Retries all requests for which `is_lost` returns true, because their answers may never arrive.
  void try_again_if(const std::function<bool(const Sent&)>& is_lost, bool is_leader_lost = false);
  void finish_one(DatabaseId database, std::size_t bytes);

  Options options;
  // Held shared while a node is called, so that detach() waits for the call.
  mutable std::shared_mutex slots_mutex;
  // Guarded by slots_mutex.
  std::map<NodeId, Slot> slots;
  // Guarded by slots_mutex. As a node knew them when it was detached.
  std::shared_ptr<const Accounts> former_accounts;

  std::mutex told_mutex;
  // Guarded by told_mutex. What the leader has answered to the question that was sent at told_us.
  std::shared_ptr<const Accounts> told_accounts;
  std::int64_t told_us = 0;
  // Guarded by told_mutex. The newest that the leader or a node of this process has had.
  std::shared_ptr<const ClusterSettings> newest_settings;
  // Of told_accounts.
  std::atomic<std::uint64_t> told_version = 0;
  // Guarded by told_mutex. When the leader was last asked.
  std::optional<std::int64_t> asked_us;
  // Guarded by told_mutex. The leader is being asked, and these wait for the next answer.
  bool is_asking = false;
  std::vector<AccountsCallback> want_accounts;

  std::mutex sent_mutex;
  // Guarded by sent_mutex.
  std::map<std::uint64_t, Sent> sent_calls;
  // Guarded by sent_mutex.
  bool sweeping = false;
  // Guarded by sent_mutex. The latest term whose leader has answered a write, and its clock then.
  std::pair<Term, std::int64_t> leaders_clock;

  WriteSequences sequences;

  // Spares the nodes the mutex while nobody listens.
  std::atomic<bool> has_listener = false;
  std::mutex listener_mutex;
  // Guarded by listener_mutex, also while it runs. See DatabaseDirectory::on_progress().
  std::function<void(DatabaseId)> progress_listener;

  std::mutex waiting_mutex;
  // Guarded by waiting_mutex. Tasks that wait for a leader, by deadline.
  std::multimap<std::int64_t, Task> waiting;

  // See CoreCounts.
  std::atomic<std::uint64_t> decided = 0;
  std::array<std::atomic<std::uint64_t>, kErrorCodes> refused = {};

  std::atomic<bool> draining = false;
  // Writes that are accepted and not answered yet.
  TenantUsage outstanding;
  // Their total size.
  TenantUsage outstanding_bytes;
  // Other requests to the leader that are not answered yet.
  std::atomic<std::size_t> outstanding_asks = 0;
  std::mutex drained_mutex;
  std::condition_variable drained;
};

template <typename Use>
bool MultiDbCoordinator::Routing::with_own_leader(Use use) {
  const std::shared_lock lock(slots_mutex);
  DbNode* leader = nullptr;
  for (auto& [id, slot] : slots) {
    if (slot.data == nullptr || !slot.data->leads()) continue;
    // One whose disk hangs does not know that another one was elected.
    const bool is_latest =
        leader == nullptr || slot.data->leadership().term > leader->leadership().term;
    if (is_latest) leader = slot.data;
  }
  if (leader != nullptr) use(*leader);
  return leader != nullptr;
}

template <typename Use>
bool MultiDbCoordinator::Routing::with_own_node(const std::string& wanted, DatabaseId database,
                                                Use use) {
  bool is_used = false;
  const auto use_if_it_serves = [&](DbNode& leader) {
    is_used = leader.serves(database);
    if (is_used) use(leader);
  };
  if (wanted.empty() && with_own_leader(use_if_it_serves) && is_used) return true;
  const std::shared_lock lock(slots_mutex);
  for (auto& [id, slot] : slots) {
    if (slot.data == nullptr || !slot.data->serves(database) || (!wanted.empty() && wanted != id))
      continue;
    use(*slot.data);
    return true;
  }
  return false;
}

// The errors for a request that found no leader, and for one that a leader did not answer.
Error no_leader();
Error unanswered();
// A copy of the submission may have been applied. From now on, a refusal alone does not prove that
// it was not.
void doubt(Submission& submission);
// Whether a read that has failed like this starts over, because its replica is being replaced.
bool must_read_again(const Error& error);
// Whether a leader that does not answer such a call may have changed something.
bool may_change(const CallBody& body);

}  // namespace quorate
