// Answers calls from other processes, and those that the coordinator of its own process makes to
// this node as leader: the calls are the same.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/node/read_service.hpp"
#include "core/node/write_pipeline.hpp"

namespace quorate {

class CallHandler {
 public:
  using Answer = std::move_only_function<void(Result<CallResponse>)>;

  CallHandler(NodeContext& node, const OutcomeLookup& outcomes, ContentVerifier& verifier,
              ReadService& reads, MembershipManager& members, WritePipeline& writes);

  // [any] See DbNode::serve().
  void serve(CallBody call, RequestContext context, std::int64_t deadline_us, Answer done);
  // [any] Serves reads without waiting for the writer thread. Returns false for any other call, and
  // for a query that this node cannot serve as leader; pass those to handle().
  bool serve_at_once(const NodeId& from, Call& call);
  void handle(const NodeId& from, Call& call);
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

  NodeContext& node_;
  const OutcomeLookup& outcomes_;
  ContentVerifier& verifier_;
  ReadService& reads_;
  MembershipManager& members_;
  WritePipeline& writes_;
  const std::shared_ptr<Outbox> outbox_;
};

}  // namespace quorate
