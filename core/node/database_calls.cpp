#include "core/node/database_calls.hpp"

#include <utility>

#include "core/node/call_answers.hpp"
#include "core/util/error_reason.hpp"

namespace quorate {
namespace {

// Makes the sender try again, here or with the next leader, if the lane is likely to open soon.
Error as_retry(Error error) {
  if (error.reason == ErrorReason::database_not_open) error.code = ErrorCode::no_leader;
  return error;
}

}  // namespace

bool DatabaseCalls::takes(const Call& call) {
  return call.database != kMainDatabase || std::holds_alternative<CatalogCall>(call.body) ||
         std::holds_alternative<DatabasesCall>(call.body) ||
         std::holds_alternative<MountsCall>(call.body);
}

void DatabaseCalls::serve(NodeId from, Call call, Answer done) {
  const std::int64_t deadline_us = node_.now_us() + call.timeout_us;
  if (std::holds_alternative<WriteCall>(call.body))
    return serve_write(std::move(from), std::move(call), deadline_us, std::move(done));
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

void DatabaseCalls::serve_write(NodeId from, Call call, std::int64_t deadline_us, Answer done) {
  Submission submission =
      forwarded_write(std::move(from), std::get<WriteCall>(std::move(call.body)),
                      std::move(call.context), deadline_us, std::move(done));
  submission.database = call.database;
  auto visit = [term = call.term, submission = std::move(submission)](Result<Lane*> lane) mutable {
    if (lane) return (*lane)->submit_forwarded(std::move(submission), term);
    submission.done(fail(unserved_write(submission, as_retry(lane.error()))));
  };
  lanes_.table().visit(call.database,
                       {.deadline_us = deadline_us, .is_client = true, .visit = std::move(visit)});
}

// The table is used first, and leadership is confirmed afterwards. So a later leader's table begins
// after each report that was answered, and no report can have reached one before a list was made.
void DatabaseCalls::serve_mounts(MountsCall call, std::int64_t deadline_us, Answer done) {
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
Result<void> DatabaseCalls::check_permission(const Call& call) const {
  if (!call.context.login || std::holds_alternative<DatabasesCall>(call.body)) return {};
  Login login = *call.context.login;
  login.database = std::holds_alternative<CatalogCall>(call.body) ? kMainDatabase : call.database;
  SharedValue<Rights> rights;
  if (auto may = accounts_.decide(rights, login); !may) return may;
  if (!rights || std::holds_alternative<OutcomeCall>(call.body)) return {};
  return fail(ErrorCode::not_permitted, "You are not an admin any more.");
}

void DatabaseCalls::serve_current(Call call, Index index, std::int64_t deadline_us, Answer done) {
  if (auto may = check_permission(call); !may) return done(fail(may));
  if (!lanes_.catalog().is_known())
    return done(fail(as_retry(lanes_.catalog().find(call.database).error())));
  if (auto* change = std::get_if<CatalogCall>(&call.body))
    return change_catalog(std::move(change->change), deadline_us, std::move(done));
  if (auto* listing = std::get_if<DatabasesCall>(&call.body))
    return list(std::move(listing->filter), std::move(done));
  const DatabaseId id = call.database;
  const bool needs_entries = std::holds_alternative<OutcomeCall>(call.body);
  auto visit = [this, call = std::move(call), deadline_us,
                done = std::move(done)](Result<Lane*> lane) mutable {
    if (!lane) return done(fail(as_retry(lane.error())));
    serve_in_lane(**lane, std::move(call), deadline_us, std::move(done));
  };
  auto then = [this, id, deadline_us, visit = std::move(visit)](Result<void> applied) mutable {
    if (!applied) return visit(fail(applied));
    lanes_.table().visit(
        id, {.deadline_us = deadline_us, .is_client = true, .visit = std::move(visit)});
  };
  needs_entries ? reads_.when_applied(id, index, deadline_us, std::move(then)) : then({});
}

void DatabaseCalls::serve_in_lane(Lane& lane, Call call, std::int64_t deadline_us,
                                  Answer done) const {
  if (auto* outcome = std::get_if<OutcomeCall>(&call.body)) {
    lane.find_key(std::move(outcome->key), std::move(done));
  } else if (std::holds_alternative<VerifyCall>(call.body)) {
    lane.verify(deadline_us, answer_with<VerifyReport>(std::move(done)));
  } else if (auto* restore = std::get_if<RestoreCall>(&call.body)) {
    lane.submit({.kind = EntryKind::restore,
                 .restore = std::move(restore->record),
                 .deadline_us = deadline_us,
                 .done = answer_with_index(std::move(done))});
  } else {
    done(fail(ErrorCode::malformed_request,
              "Node " + node_.id() + " serves this call only for the whole cluster."));
  }
}

void DatabaseCalls::change_catalog(CatalogChange change, std::int64_t deadline_us, Answer done) {
  if (change.id == kMainDatabase)
    return done(
        fail(ErrorCode::malformed_request, "The database main cannot be changed or deleted."));
  if (!lanes_.has_databases() && change.kind != CatalogChange::Kind::create)
    return done(fail(database_gone()));
  const bool with_volumes = change.is_volume.has_value();
  auto propose = [this, change = std::move(change),
                  done = std::move(done)](Result<WriteReceipt> upgraded) mutable {
    if (!upgraded) return done(fail(upgraded));
    lanes_.changes().propose(driver_.leadership().term, std::move(change),
                             [done = std::move(done)](Result<DatabaseInfo> database) mutable {
                               if (!database) return done(fail(database));
                               done(DatabasePage{.databases = {std::move(*database)}});
                             });
  };
  if (lanes_.has_databases() && !with_volumes) return propose(WriteReceipt{});
  upgrade(with_volumes, deadline_us, std::move(propose));
}

void DatabaseCalls::upgrade(bool with_volumes, std::int64_t deadline_us,
                            std::move_only_function<void(Result<WriteReceipt>)> done) {
  node_.post([this, with_volumes, deadline_us, done = std::move(done)]() mutable {
    if (main_.format() == ContentFormat::rows) {
      return done(
          fail(ErrorCode::node_unavailable,
               "The cluster still has the format of release 0.2. Finish its upgrade first."));
    }
    router_.submit(
        {.kind = EntryKind::membership,
         .change =
             MemberCall{.member = {}, .allows_databases = true, .allows_volumes = with_volumes},
         .deadline_us = deadline_us,
         .done = std::move(done)});
  });
}

void DatabaseCalls::list(DatabaseFilter filter, Answer done) {
  node_.readers().post([this, filter = std::move(filter), done = std::move(done)]() mutable {
    DatabasePage page = lanes_.page(filter);
    page.main_bytes = main_bytes_;
    done(std::move(page));
  });
}

}  // namespace quorate
