#include "core/node/call_handler.hpp"

#include <algorithm>
#include <utility>

#include "core/node/call_answers.hpp"
#include "core/node/cluster_view.hpp"

namespace quorate {
namespace {

bool is_for_admins(const CallBody& call) {
  return std::holds_alternative<ModeCall>(call) || std::holds_alternative<VerifyCall>(call) ||
         std::holds_alternative<TransferCall>(call) || std::holds_alternative<MemberCall>(call) ||
         std::holds_alternative<RestoreCall>(call) || std::holds_alternative<AccountsCall>(call);
}

}  // namespace

CallHandler::CallHandler(const NodeRuntime& node, const ClusterState& cluster,
                         const NodeAccounts& accounts, ConsensusDriver& driver, WriteRouter& router,
                         NodeObserver& observer, const ViewPublisher& publisher,
                         MembershipManager& membership, Replica& replica, NodeReads& reads,
                         DatabaseCalls& databases, Transport& transport)
    : node_(node),
      cluster_(cluster),
      accounts_(accounts),
      driver_(driver),
      router_(router),
      observer_(observer),
      publisher_(publisher),
      membership_(membership),
      replica_(replica),
      reads_(reads),
      databases_(databases),
      outbox_(std::make_shared<Outbox>(transport, observer, node.id(), node.instance())) {}

void CallHandler::serve(Call request, Answer done) {
  if (DatabaseCalls::takes(request))
    return databases_.serve({}, std::move(request), std::move(done));
  node_.writer().post([this, call = std::move(request.body), context = std::move(request.context),
                       deadline_us = node_.now_us() + request.timeout_us,
                       done = std::move(done)]() mutable {
    if (node_.is_stopped() || !cluster_.leads) return done(fail(not_leader(node_.id())));
    serve_if_permitted(std::move(call), std::move(context), deadline_us, std::move(done));
  });
}

bool CallHandler::serve_at_once(const NodeId& from, Call& call) {
  if (std::holds_alternative<ReadIndexCall>(call.body)) {
    serve_read_index(replier(outbox_, from, call, node_.now_us()));
    return true;
  }
  if (DatabaseCalls::takes(call)) {
    Answer reply = replier(outbox_, from, call, node_.now_us());
    databases_.serve(from, std::move(call), std::move(reply));
    return true;
  }
  if (!cluster_.leads) return false;
  const std::int64_t deadline_us = node_.now_us() + call.timeout_us;
  if (const auto* known = std::get_if<KnownAccountsCall>(&call.body)) {
    tell_accounts(*known, deadline_us, replier(outbox_, from, call, node_.now_us()));
    return true;
  }
  if (std::holds_alternative<StatusCall>(call.body)) {
    replier(outbox_, from, call,
            node_.now_us())(status_of(publisher_.view(), node_.id(), node_.timing()));
    return true;
  }
  auto* read = std::get_if<QueryCall>(&call.body);
  if (read == nullptr) return false;
  serve_query(std::move(*read), deadline_us, replier(outbox_, from, call, node_.now_us()));
  return true;
}

void CallHandler::handle(const NodeId& from, Call& call) {
  Answer reply = replier(outbox_, from, call, node_.now_us());
  const std::int64_t deadline_us = node_.now_us() + call.timeout_us;
  if (auto* change = std::get_if<MemberCall>(&call.body); change != nullptr && call.term == 0) {
    return observer_.on_member_call(std::move(*change), deadline_us, std::move(reply));
  }
  if (!cluster_.leads || (call.term != 0 && cluster_.leadership.term != call.term)) {
    if (const auto* write = std::get_if<WriteCall>(&call.body))
      return answer_with<WriteReceipt>(std::move(reply))(
          replica_.outcome_of_copies(*write, call.term));
    return reply(fail(not_leader(node_.id())));
  }
  if (auto* write = std::get_if<WriteCall>(&call.body))
    return serve_write(from, std::move(*write), std::move(call.context), deadline_us,
                       std::move(reply));
  serve_if_permitted(std::move(call.body), std::move(call.context), deadline_us, std::move(reply));
}

void CallHandler::serve_if_permitted(CallBody call, RequestContext context,
                                     std::int64_t deadline_us, Answer done) {
  const bool is_for_users = std::holds_alternative<OutcomeCall>(call);
  if (!is_for_users && !(context.login && is_for_admins(call)))
    return serve_as_leader(std::move(call), std::move(context), deadline_us, std::move(done));
  auto serve = [this, call = std::move(call), context = std::move(context), deadline_us,
                is_for_users](Answer answer) mutable {
    if (node_.is_stopped() || !cluster_.leads) return answer(fail(not_leader(node_.id())));
    SharedValue<Rights> rights;
    if (const auto may = accounts_.decide(rights, context.login); !may) return answer(fail(may));
    if (rights && !is_for_users)
      return answer(fail(ErrorCode::not_permitted, "You are not an admin any more."));
    serve_as_leader(std::move(call), std::move(context), deadline_us, std::move(answer));
  };
  when_current(
      deadline_us, std::move(done), [this, serve = std::move(serve)](Answer answer) mutable {
        node_.writer().post([serve = std::move(serve), answer = std::move(answer)]() mutable {
          serve(std::move(answer));
        });
      });
}

void CallHandler::serve_as_leader(CallBody call, RequestContext context, std::int64_t deadline_us,
                                  Answer done) {
  if (auto* write = std::get_if<WriteCall>(&call)) {
    serve_write({}, std::move(*write), std::move(context), deadline_us, std::move(done));
  } else if (std::holds_alternative<ReadIndexCall>(call)) {
    serve_read_index(std::move(done));
  } else if (auto* read = std::get_if<QueryCall>(&call)) {
    serve_query(std::move(*read), deadline_us, std::move(done));
  } else if (auto* mode = std::get_if<ModeCall>(&call)) {
    router_.submit({.kind = EntryKind::mode,
                    .payload = std::make_shared<const std::string>(encode_mode(mode->mode)),
                    .deadline_us = deadline_us,
                    .done = answer_with_index(std::move(done))});
  } else if (std::holds_alternative<VerifyCall>(call)) {
    replica_.verify(deadline_us, answer_with<VerifyReport>(std::move(done)));
  } else if (std::holds_alternative<StatusCall>(call)) {
    done(status_of(publisher_.view(), node_.id(), node_.timing()));
  } else if (auto* restore = std::get_if<RestoreCall>(&call)) {
    router_.submit({.kind = EntryKind::restore,
                    .restore = std::move(restore->record),
                    .deadline_us = deadline_us,
                    .done = answer_with_index(std::move(done))});
  } else if (auto* accounts = std::get_if<AccountsCall>(&call)) {
    router_.submit({.kind = EntryKind::accounts,
                    .payload = std::make_shared<const std::string>(std::move(accounts->accounts)),
                    .deadline_us = deadline_us,
                    .done = answer_with_index(std::move(done))});
  } else if (const auto* known = std::get_if<KnownAccountsCall>(&call)) {
    tell_accounts(*known, deadline_us, std::move(done));
  } else if (const auto* outcome = std::get_if<OutcomeCall>(&call)) {
    done(replica_.state_of_key(outcome->key));
  } else if (auto* handover = std::get_if<TransferCall>(&call)) {
    transfer(handover->to, deadline_us, std::move(done));
  } else if (auto* change = std::get_if<MemberCall>(&call)) {
    router_.submit({.kind = EntryKind::membership,
                    .change = std::move(*change),
                    .deadline_us = deadline_us,
                    .done = answer_with_index(std::move(done))});
  }
}

void CallHandler::serve_write(NodeId from, WriteCall call, RequestContext context,
                              std::int64_t deadline_us, Answer done) {
  router_.submit(forwarded_write(std::move(from), std::move(call), std::move(context), deadline_us,
                                 std::move(done)));
}

void CallHandler::serve_query(QueryCall call, std::int64_t deadline_us, Answer done) {
  reads_.query_as_leader(kMainDatabase, std::move(call), deadline_us,
                         answer_with<QueryResponse>(std::move(done)));
}

void CallHandler::serve_read_index(Answer done) {
  driver_.read_index([id = node_.id(), done = std::move(done)](ReadAnswer answer) mutable {
    if (!answer.confirmed) return done(fail(not_leader(id)));
    done(IndexAnswer{answer.index});
  });
}

void CallHandler::transfer(const NodeId& to, std::int64_t deadline_us, Answer done) {
  auto outcome = membership_.transfer(to, deadline_us, done);
  if (!outcome) return;
  replica_.confirm({.kind = EntryKind::membership,
                    .deadline_us = deadline_us,
                    .done = answer_with_index(std::move(done))},
                   std::move(*outcome));
}

void CallHandler::when_current(std::int64_t deadline_us, Answer done,
                               std::move_only_function<void(Answer)> then) {
  driver_.read_index([this, deadline_us, done = std::move(done),
                      then = std::move(then)](ReadAnswer answer) mutable {
    if (!answer.confirmed) return done(fail(not_leader(node_.id())));
    reads_.when_applied(
        kMainDatabase, answer.index, deadline_us,
        [done = std::move(done), then = std::move(then)](Result<void> reached) mutable {
          if (!reached) return done(fail(reached));
          then(std::move(done));
        });
  });
}

void CallHandler::tell_accounts(KnownAccountsCall call, std::int64_t deadline_us, Answer done) {
  when_current(deadline_us, std::move(done), [this, call](Answer answer) {
    answer(KnownAccounts{encode(accounts_.current()->change_since(call.version))});
  });
}

std::shared_ptr<void> CallHandler::count_arrival(const MessageBody& body) {
  const auto* const call = std::get_if<Call>(&body);
  if (call == nullptr || !std::holds_alternative<WriteCall>(call->body)) return nullptr;
  ++*arrivals_;
  // The message may be handled after the node is gone.
  return {arrivals_.get(), [count = arrivals_](const void*) { --*count; }};
}

}  // namespace quorate
