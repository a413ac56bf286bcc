#include "core/coordinator/read_router.hpp"

#include <algorithm>
#include <utility>

#include "core/coordinator/leader_errors.hpp"

namespace quorate {
namespace {

Error nothing_to_read(const NodeId& node) {
  const std::string what = node.empty()
                               ? "No node of this process has a readable copy at the moment."
                               : "Node " + node + " has no readable copy at the moment.";
  return {.code = ErrorCode::node_unavailable, .message = what, .node = node};
}

}  // namespace

// A node that meets a wrong page goes down to be repaired, and the query starts over.
void ReadRouter::run_on(DbNode& node, PendingQuery pending) {
  Query query = pending.query;
  const Index min_index = pending.min_index;
  const std::int64_t deadline_us = pending.deadline_us;
  const bool is_stream = pending.is_stream();
  const DatabaseId database = pending.database;
  auto done = [self = shared_from_this(),
               kept = std::move(pending)]<typename T>(Result<T> answer) mutable {
    if (answer || !must_read_again(answer.error()))
      return std::get<GuaranteedCallback<T>>(kept.done)(std::move(answer));
    self->routing_.wait->later(
        [self, again = std::move(kept)]() mutable { self->read_unless_late(std::move(again)); });
  };
  is_stream
      ? node.reads().open_stream(database, std::move(query), min_index, deadline_us,
                                 std::move(done))
      : node.reads().query(database, std::move(query), min_index, deadline_us, std::move(done));
}

void ReadRouter::PendingQuery::read_early(DbNode& leader) {
  if (!may_read_early || !node.empty()) return;
  early_index = leader.reads().current_through(database);
  auto answer = leader.reads().try_fast_query(database, query, min_index);
  if (answer && *answer) early = std::move(**answer);
}

void ReadRouter::PendingQuery::refuse(Error error) {
  std::visit([&](auto& callback) { callback(fail(std::move(error))); }, done);
}

void ReadRouter::read(PendingQuery pending) {
  if (pending.consistency == ReadConsistency::leader) return read_on_leader(std::move(pending));
  if (pending.consistency == ReadConsistency::local || pending.is_confirmed)
    return read_on_node(std::move(pending));
  auto shared = std::make_shared<PendingQuery>(std::move(pending));
  const bool asked = routing_.nodes->with_leader([&](DbNode& leader) {
    shared->read_early(leader);
    leader.read_index(shared->deadline_us, [self = shared_from_this(),
                                            shared](std::optional<Index> index) {
      if (index) return self->read_confirmed(std::move(*shared), *index);
      shared->early.reset();
      self->routing_.wait->later([self, shared] { self->read_unless_late(std::move(*shared)); });
    });
  });
  if (asked) return;
  calls_->ask({.body = ReadIndexCall{},
               .deadline_us = shared->deadline_us,
               .done =
                   [self = shared_from_this(), shared](Result<CallResponse> answer) {
                     if (!answer) return shared->refuse(std::move(answer.error()));
                     self->read_confirmed(std::move(*shared), std::get<IndexAnswer>(*answer).index);
                   },
               .context = shared->context});
}

// Every write that was acknowledged before the read began is at `index` or before.
void ReadRouter::read_confirmed(PendingQuery&& pending, Index index) {
  const bool is_current =
      index <= pending.early_index || routing_.broken == Rule::early_reads_are_current;
  if (pending.early && is_current) return std::get<0>(pending.done)(std::move(*pending.early));
  pending.early.reset();
  pending.min_index = std::max(pending.min_index, index);
  read_on_node(std::move(pending));
}

void ReadRouter::read_unless_late(PendingQuery pending) {
  pending.may_read_early = false;
  if (routing_.executor.now_us() < pending.deadline_us) return read(std::move(pending));
  pending.refuse({.code = ErrorCode::no_leader,
                  .message = "No leader confirmed the read before the deadline."});
}

void ReadRouter::read_on_node(PendingQuery pending) {
  const NodeId wanted = pending.node;
  if (routing_.nodes->with_reader(wanted, pending.database,
                                  [&](DbNode& node) { run_on(node, std::move(pending)); }))
    return;
  if (pending.is_stream()) return pending.refuse(nothing_to_read(pending.node));
  // The leader has confirmed the index, so it can run the query too.
  if (pending.consistency == ReadConsistency::linearizable)
    return read_on_leader(std::move(pending));
  // A node that has just started may reach that index in time.
  if (pending.min_index > 0 && routing_.wait->may_wait_until(pending.deadline_us)) {
    auto shared = std::make_shared<PendingQuery>(std::move(pending));
    return routing_.wait->later(
        [self = shared_from_this(), shared] { self->read_on_node(std::move(*shared)); });
  }
  pending.refuse(nothing_to_read(pending.node));
}

// A leader without a valid lease asks a majority first, as for a linearizable read.
void ReadRouter::read_on_leader(PendingQuery pending) {
  std::optional<Index> leased;
  const bool leads_here = routing_.nodes->with_leader([&](DbNode& leader) {
    leased = leader.leased_index();
    if (!leased) return;
    pending.min_index = std::max(pending.min_index, *leased);
    run_on(leader, std::move(pending));
  });
  if (leased) return;
  if (leads_here) {
    pending.consistency = ReadConsistency::linearizable;
    // Otherwise, a leader that cannot read the database would send the query back here at once.
    pending.is_confirmed = false;
    return read(std::move(pending));
  }
  calls_->ask(
      {.body = QueryCall{.query = std::move(pending.query), .min_index = pending.min_index},
       .deadline_us = pending.deadline_us,
       .done =
           [done = std::get<0>(std::move(pending.done))](Result<CallResponse> answer) mutable {
             if (!answer) return done(fail(answer));
             done(std::get<QueryResponse>(std::move(*answer)));
           },
       .context = std::move(pending.context),
       .database = pending.database});
}

void ReadRouter::end_moment(DatabaseId database, std::uint64_t moment) {
  routing_.nodes->for_each_data_node(
      [&](DbNode& node) { node.reads().end_moment(database, moment); });
}

void ReadRouter::backup(DatabaseId database, std::filesystem::path target, CopyKind kind,
                        Database::Callback<Position> done) {
  GuaranteedCallback sure(std::move(done));
  const bool asked = routing_.nodes->with_reader({}, database, [&](DbNode& node) {
    node.reads().backup(database, std::move(target), kind, std::move(sure));
  });
  if (!asked) sure(fail(nothing_to_read({})));
}

void ReadRouter::copy_before_restore(DatabaseId database, ReplacedDataWish wish,
                                     Database::Callback<bool> done) {
  GuaranteedCallback sure(std::move(done));
  const bool asked = routing_.nodes->with_reader({}, database, [&](DbNode& node) {
    node.reads().copy_before_restore(database, std::move(wish), std::move(sure));
  });
  if (!asked) sure(fail(nothing_to_read({})));
}

void ReadRouter::stream_snapshot(DatabaseId database, const std::shared_ptr<SnapshotPipe>& pipe,
                                 bool yields) {
  const bool asked = routing_.nodes->with_reader(
      {}, database, [&](DbNode& node) { node.reads().stream_snapshot(database, pipe, yields); });
  if (!asked) pipe->end(fail(nothing_to_read({})));
}

}  // namespace quorate
