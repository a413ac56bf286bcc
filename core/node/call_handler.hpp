// Answers calls from other processes, and those that the coordinator of its own process makes to
// this node as leader: the calls are the same.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "core/host/cluster_state.hpp"
#include "core/host/node_accounts.hpp"
#include "core/host/node_runtime.hpp"
#include "core/host/write_router.hpp"
#include "core/node/consensus_driver.hpp"
#include "core/node/database_calls.hpp"
#include "core/node/membership_manager.hpp"
#include "core/node/node.hpp"
#include "core/node/node_view.hpp"
#include "core/replica/replica.hpp"

namespace quorate {

class CallHandler {
 public:
  using Answer = std::move_only_function<void(Result<CallResponse>)>;

  CallHandler(const NodeRuntime& node, const ClusterState& cluster, const NodeAccounts& accounts,
              ConsensusDriver& driver, WriteRouter& router, NodeObserver& observer,
              const ViewPublisher& publisher, MembershipManager& membership, Replica& replica,
              NodeReads& reads, DatabaseCalls& databases, Transport& transport);

  // [any] See DbNode::serve().
  void serve(Call request, Answer done);
  // [any] Serves reads and calls for other databases without waiting for the writer thread. Returns
  // false for any other call, and for a query that this node cannot serve as leader; pass those to
  // handle().
  bool serve_at_once(const NodeId& from, Call& call);
  void handle(const NodeId& from, Call& call);
  // [any] Counts a write from another node that waits for the writer thread, until the result is
  // destroyed. Null for other messages.
  std::shared_ptr<void> count_arrival(const MessageBody& body);
  // [any]
  bool has_arrivals() const { return *arrivals_ != 0; }
  // [any] Stops sending replies.
  void close() { outbox_->open = false; }

 private:
  // Rights may have changed since the client was let in, by a process that may lag behind.
  void serve_if_permitted(CallBody call, RequestContext context, std::int64_t deadline_us,
                          Answer done);
  void serve_as_leader(CallBody call, RequestContext context, std::int64_t deadline_us,
                       Answer done);
  void serve_write(NodeId from, WriteCall call, RequestContext context, std::int64_t deadline_us,
                   Answer done);
  void serve_read_index(Answer done);
  void serve_query(QueryCall call, std::int64_t deadline_us, Answer done);
  void transfer(const NodeId& to, std::int64_t deadline_us, Answer done);
  void tell_accounts(KnownAccountsCall call, std::int64_t deadline_us, Answer done);
  // Calls `then` once this node, as leader, has applied everything that was committed before the
  // call, or `done` with an error.
  void when_current(std::int64_t deadline_us, Answer done,
                    std::move_only_function<void(Answer)> then);

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  const NodeAccounts& accounts_;
  ConsensusDriver& driver_;
  WriteRouter& router_;
  NodeObserver& observer_;
  const ViewPublisher& publisher_;
  MembershipManager& membership_;
  Replica& replica_;
  NodeReads& reads_;
  DatabaseCalls& databases_;
  const std::shared_ptr<Outbox> outbox_;
  const std::shared_ptr<std::atomic<std::size_t>> arrivals_ =
      std::make_shared<std::atomic<std::size_t>>(0);
};

}  // namespace quorate
