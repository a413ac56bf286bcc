#include "core/node/call_handler.hpp"

#include <utility>

#include "base/util/error_reason.hpp"
#include "core/node/call_answers.hpp"
#include "core/node/cluster_view.hpp"

namespace quorate {
namespace {

bool is_about_one_database(const CallBody& call) {
  return std::holds_alternative<OutcomeCall>(call) || std::holds_alternative<VerifyCall>(call) ||
         std::holds_alternative<RestoreCall>(call);
}

void serve_in_lane(Lane& lane, CallBody call, std::int64_t deadline_us, CallAnswer done) {
  if (auto* outcome = std::get_if<OutcomeCall>(&call))
    return lane.find_key(std::move(outcome->key), std::move(done));
  if (std::holds_alternative<VerifyCall>(call))
    return lane.verify(deadline_us, answer_with<VerifyReport>(std::move(done)));
  Submission submission{.deadline_us = deadline_us, .done = answer_with_index(std::move(done))};
  if (auto* restore = std::get_if<RestoreCall>(&call)) {
    submission.kind = EntryKind::restore;
    submission.restore = std::move(restore->record);
  } else if (const auto* mode = std::get_if<ModeCall>(&call)) {
    submission.kind = EntryKind::mode;
    submission.payload = std::make_shared<const std::string>(encode_mode(mode->mode));
  } else if (auto* change = std::get_if<MemberCall>(&call)) {
    submission.kind = EntryKind::membership;
    submission.change = std::move(*change);
  } else {
    return submission.done(fail(ErrorCode::malformed_request, "No database serves this call."));
  }
  lane.submit(std::move(submission));
}

}  // namespace

// Makes the sender try again, here or with the next leader, if the lane is likely to open soon.
Error CallHandler::as_retry(Error error) const {
  const bool has_moved = !cluster_.leads && error.code == ErrorCode::node_unavailable;
  if (has_moved || error.reason == ErrorReason::database_not_open)
    error.code = ErrorCode::no_leader;
  return error;
}

void CallHandler::serve_read_index(Answer done) {
  driver_.read_index([id = node_.id(), done = std::move(done)](ReadAnswer answer) mutable {
    if (!answer.confirmed) return done(fail(not_leader(id)));
    done(IndexAnswer{answer.index});
  });
}

void CallHandler::serve(NodeId from, Call call, Answer done) {
  const std::int64_t deadline_us = node_.now_us() + call.timeout_us;
  if (std::holds_alternative<WriteCall>(call.body))
    return serve_write(std::move(from), std::move(call), deadline_us, std::move(done));
  if (std::holds_alternative<ReadIndexCall>(call.body)) return serve_read_index(std::move(done));
  if (!cluster_.leads) return done(fail(not_leader(node_.id())));
  if (std::holds_alternative<StatusCall>(call.body))
    return done(status_of(publisher_.view(), node_.id(), node_.timing()));
  if (auto* read = std::get_if<QueryCall>(&call.body)) {
    return reads_.query_as_leader(call.database, std::move(*read), deadline_us,
                                  answer_with<QueryResponse>(std::move(done)));
  }
  // Its sender has turned to a later leader, and may have been refused there.
  if (call.term != 0 && call.term != driver_.leadership().term)
    return done(fail(not_leader(node_.id())));
  if (auto* mounts = std::get_if<MountsCall>(&call.body))
    return serve_mounts(std::move(*mounts), deadline_us, std::move(done));
  // The others must see the catalog and the accounts as they were when they were sent.
  auto then = [this, call = std::move(call), deadline_us,
               done = std::move(done)](ReadAnswer answer) mutable {
    if (!answer.confirmed) return done(fail(not_leader(node_.id())));
    lanes_.delivered().when_reached(
        answer.index, deadline_us,
        [this, call = std::move(call), index = answer.index, deadline_us,
         done = std::move(done)](const Result<void>& reached) mutable {
          if (!reached) return done(fail(not_leader(node_.id())));
          serve_current(std::move(call), index, deadline_us, std::move(done));
        });
  };
  driver_.read_index(std::move(then), deadline_us);
}

void CallHandler::serve_write(NodeId from, Call call, std::int64_t deadline_us, Answer done) {
  Submission submission =
      forwarded_write(std::move(from), std::get<WriteCall>(std::move(call.body)),
                      std::move(call.context), deadline_us, std::move(done));
  submission.database = call.database;
  auto visit = [this, term = call.term,
                submission = std::move(submission)](Result<Lane*> lane) mutable {
    if (lane) return (*lane)->submit_forwarded(std::move(submission), term);
    submission.done(fail(unserved_write(submission, as_retry(lane.error()))));
  };
  lanes_.table().visit(call.database,
                       {.deadline_us = deadline_us, .is_client = true, .visit = std::move(visit)});
}

// The table is used first, and leadership is confirmed afterwards. So a later leader's table begins
// after each report that was answered, and no report can have reached one before a list was made.
void CallHandler::serve_mounts(MountsCall call, std::int64_t deadline_us, Answer done) {
  const Leadership leadership = driver_.leadership();
  if (leadership.role != Role::leader) return done(fail(not_leader(node_.id())));
  Result<MountList> list = mounts_.serve(std::move(call), leadership.term, node_.now_us());
  auto then = [this, term = leadership.term, list = std::move(list),
               done = std::move(done)](ReadAnswer answer) mutable {
    if (!answer.confirmed || driver_.leadership().term != term)
      return done(fail(not_leader(node_.id())));
    list ? done(std::move(*list)) : done(fail(list));
  };
  driver_.read_index(std::move(then), deadline_us);
}

// Permissions may have changed since the client was let in, by a process that may lag behind.
Result<void> CallHandler::check_permission(const Call& call) const {
  if (!call.context.login || std::holds_alternative<DatabasesCall>(call.body)) return {};
  if (!is_about_one_database(call.body)) return accounts_.check_cluster_admin(call.context.login);
  Login login = *call.context.login;
  login.database = call.database;
  SharedValue<Rights> rights;
  if (auto may = accounts_.decide(rights, login); !may) return may;
  if (!rights || std::holds_alternative<OutcomeCall>(call.body)) return {};
  return fail(ErrorCode::not_permitted, "You are not an admin any more.");
}

void CallHandler::serve_current(Call call, Index index, std::int64_t deadline_us, Answer done) {
  if (auto may = check_permission(call); !may) return done(fail(may));
  if (StateChanges::takes(call.body)) return state_.serve(std::move(call.body), std::move(done));
  if (const auto* transfer = std::get_if<TransferCall>(&call.body)) {
    return node_.post([this, to = transfer->to, deadline_us, done = std::move(done)]() mutable {
      members_.transfer(to, deadline_us, std::move(done));
    });
  }
  auto* const change = std::get_if<CatalogCall>(&call.body);
  auto* const listing = std::get_if<DatabasesCall>(&call.body);
  if ((change != nullptr || listing != nullptr) && !lanes_.catalog().is_known())
    return done(
        fail(ErrorCode::no_leader, "Node " + node_.id() + " lacks the catalog of databases."));
  if (change != nullptr) return change_catalog(std::move(change->change), std::move(done));
  if (listing != nullptr) return list(std::move(listing->filter), std::move(done));
  // The changes of the mode and the members are entries of `main`.
  const DatabaseId id = is_about_one_database(call.body) ? call.database : kMainDatabase;
  const bool needs_entries = std::holds_alternative<OutcomeCall>(call.body);
  auto visit = [this, call = std::move(call), deadline_us,
                done = std::move(done)](Result<Lane*> lane) mutable {
    if (!lane) return done(fail(as_retry(lane.error())));
    serve_in_lane(**lane, std::move(call.body), deadline_us, std::move(done));
  };
  auto then = [this, id, deadline_us, visit = std::move(visit)](Result<void> applied) mutable {
    if (!applied) return visit(fail(applied));
    lanes_.table().visit(
        id, {.deadline_us = deadline_us, .is_client = true, .visit = std::move(visit)});
  };
  needs_entries ? reads_.when_applied(id, index, deadline_us, std::move(then)) : then({});
}

void CallHandler::change_catalog(CatalogChange change, Answer done) {
  if (!is_kind_for(EntryKind::catalog, change.id) || change.id == kClusterEntry)
    return done(fail(ErrorCode::malformed_request,
                     change.max_bytes ? "The database main cannot have a size limit."
                                      : "The database main cannot be deleted."));
  lanes_.changes().propose(driver_.leadership().term, std::move(change),
                           [done = std::move(done)](Result<DatabaseInfo> database) mutable {
                             if (!database) return done(fail(database));
                             done(DatabasePage{.databases = {std::move(*database)}});
                           });
}

void CallHandler::list(DatabaseFilter filter, Answer done) {
  node_.readers().post([this, filter = std::move(filter), done = std::move(done)]() mutable {
    done(lanes_.page(filter));
  });
}

}  // namespace quorate
