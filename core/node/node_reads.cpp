#include "core/node/node_reads.hpp"

#include <utility>

namespace quorate {

Index NodeReads::index_in(const Lane& lane, DatabaseId id, Index index) const {
  if (!node_.keeps(Rule::read_after_own_entries)) return 0;
  if (lane.applied_index() < index) index = std::min(index, lanes_.catalog().last_of(id));
  return std::max(index, lane.readable_from());
}

void NodeReads::with_reads(DatabaseId id, Index index, std::int64_t deadline_us, Use use) {
  index = std::max(index, floor_.load());
  auto then = [this, id, index, deadline_us, use = std::move(use)](Result<void> reached) mutable {
    if (!reached) return use(fail(reached), 0);
    auto visit = [this, id, index, use = std::move(use)](Result<Lane*> lane) mutable {
      if (!lane) return use(fail(lane), 0);
      use(&(*lane)->reads(), index_in(**lane, id, index));
    };
    lanes_.table().visit(
        id, {.deadline_us = deadline_us, .is_client = true, .visit = std::move(visit)});
  };
  lanes_.delivered().when_reached(index, deadline_us, std::move(then));
}

void NodeReads::query(DatabaseId id, Query query, Index min_index, std::int64_t deadline_us,
                      Done<QueryResponse> done) {
  with_reads(id, min_index, deadline_us,
             [query = std::move(query), deadline_us, done = std::move(done)](
                 Result<ReadService*> reads, Index index) mutable {
               if (!reads) return done(fail(reads));
               (*reads)->query(std::move(query), index, deadline_us, std::move(done));
             });
}

void NodeReads::open_stream(DatabaseId id, Query query, Index min_index, std::int64_t deadline_us,
                            Done<std::unique_ptr<QueryStream>> done) {
  with_reads(id, min_index, deadline_us,
             [query = std::move(query), deadline_us, done = std::move(done)](
                 Result<ReadService*> reads, Index index) mutable {
               if (!reads) return done(fail(reads));
               (*reads)->open_stream(std::move(query), index, deadline_us, std::move(done));
             });
}

void NodeReads::when_applied(DatabaseId id, Index index, std::int64_t deadline_us,
                             Done<void> then) {
  with_reads(id, index, deadline_us,
             [deadline_us, then = std::move(then)](Result<ReadService*> reads, Index own) mutable {
               if (!reads) return then(fail(reads));
               (*reads)->when_applied(own, deadline_us, std::move(then));
             });
}

void NodeReads::backup(DatabaseId id, std::filesystem::path target, CopyKind kind,
                       Done<Position> done) {
  with_reads(id, 0, node_.now_us() + to_us(node_.limits().default_timeout),
             [target = std::move(target), kind, done = std::move(done)](Result<ReadService*> reads,
                                                                        Index) mutable {
               if (!reads) return done(fail(reads));
               (*reads)->backup(std::move(target), kind, std::move(done));
             });
}

void NodeReads::copy_before_restore(DatabaseId id, ReplacedDataWish wish, Done<bool> done) {
  const std::int64_t deadline_us = to_us(wish.deadline);
  with_reads(
      id, 0, deadline_us,
      [wish = std::move(wish), done = std::move(done)](Result<ReadService*> reads, Index) mutable {
        if (!reads) return done(fail(reads));
        (*reads)->copy_before_restore().request(std::move(wish), std::move(done));
      });
}

void NodeReads::stream_snapshot(DatabaseId id, const std::shared_ptr<SnapshotPipe>& pipe,
                                bool yields) {
  with_reads(id, 0, node_.now_us() + to_us(node_.limits().default_timeout),
             [pipe, yields](Result<ReadService*> reads, Index) {
               reads ? (*reads)->stream_snapshot(pipe, yields) : pipe->end(fail(reads));
             });
}

std::optional<Result<QueryResponse>> NodeReads::try_fast_query(DatabaseId id, const Query& query,
                                                               Index min_index) {
  min_index = std::max(min_index, floor_.load());
  if (lanes_.delivered().index() < min_index || !lanes_.anchor().stall_watch().responds())
    return std::nullopt;
  const auto lane = lanes_.table().find(id, true);
  if (!lane) return std::nullopt;
  return (*lane)->reads().try_fast_query(query, index_in(*lane->lane, id, min_index));
}

void NodeReads::end_moment(DatabaseId id, std::uint64_t moment) {
  if (const auto lane = lanes_.table().find(id, false)) (*lane)->reads().end_moment(moment);
}

// A linearizable read needs no more here, because its index has been confirmed already.
void NodeReads::query_as_leader(DatabaseId id, QueryCall call, std::int64_t deadline_us,
                                Done<QueryResponse> done) {
  call.query.deadline = deadline_at(deadline_us);
  auto run = [this, id, deadline_us, call = std::move(call),
              done = std::move(done)](ReadAnswer answer) mutable {
    if (!answer.confirmed) return done(fail(not_leader(node_.id())));
    query(id, std::move(call.query), std::max(call.min_index, answer.index), deadline_us,
          std::move(done));
  };
  if (const auto index = driver_.leased_index()) return run({.confirmed = true, .index = *index});
  driver_.read_index(std::move(run));
}

Index NodeReads::current_through(DatabaseId id) {
  const Index delivered = lanes_.delivered().index();
  const auto lane = lanes_.table().find(id, false);
  const Index last = lanes_.catalog().last_of(id);
  if (!lane || last == 0) return 0;
  const Index applied = (*lane)->applied_index();
  return applied >= last ? delivered : applied;
}

Index NodeReads::own_index(DatabaseId id) {
  const auto lane = lanes_.table().find(id, false);
  return lane ? (*lane)->own_index() : lanes_.catalog().last_of(id);
}

}  // namespace quorate
