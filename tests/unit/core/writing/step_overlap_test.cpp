// Interactive transactions run on top of undecided ones. Only statements that succeed are answered
// before those are decided.
#include <doctest/doctest.h>

#include <list>
#include <set>

#include "core/data/write_lock_steps.hpp"
#include "tests/unit/core/node/node_pair.hpp"

namespace quorate {
namespace {

constexpr CoreLimits kReleasingEarly{.early_lock_release = true};

// Sends the steps of one transaction to the leader of a pair.
class StepSender {
 public:
  StepSender(NodePair& pair, std::uint64_t id) : pair_(pair), id_(id) {}

  const NodePair::Answer& run(std::string sql) {
    return send({{.sql = std::move(sql), .repetition = Repetition{.clock_ms = 1}}}, lock());
  }
  const NodePair::Answer& commit() { return send({}, lock()); }
  const NodePair::Answer& release() { return send({}, LockStep::release(id_)); }
  // As if it had run under an earlier leader.
  void remember(std::string sql, const StatementResult& result) {
    keep({.sql = std::move(sql), .repetition = Repetition{.clock_ms = 1}}, result);
  }
  const NodePair::Answer& replay_and_commit() { return send(answered_, LockStep::opening(id_)); }

 private:
  LockStep lock() const {
    return answered_.empty() ? LockStep::opening(id_) : LockStep::continuation(id_, progress_);
  }
  void keep(Statement statement, const StatementResult& result) {
    Repetition told = statement.repetition.value_or(Repetition{});
    told.answer = answer_digest(result);
    statement.repetition = told;
    progress_ = progress_after(progress_, told);
    answered_.push_back(std::move(statement));
  }
  const NodePair::Answer& send(std::vector<Statement> statements, LockStep lock) {
    NodePair::Answer& answer = answers_.emplace_back();
    const Transaction step{.id = "step", .statements = std::move(statements), .lock = lock};
    pair_.a->submit({.transaction = step,
                     .deadline_us = pair_.executor.time_us + 60'000'000,
                     .done = [this, step, &answer](Result<WriteReceipt> given) {
                       if (given && is_only_tried(step))
                         keep(step.statements.back(), given->result.statements.back());
                       answer = std::move(given);
                     }});
    pair_.work();
    return answer;
  }

  NodePair& pair_;
  const std::uint64_t id_;
  std::vector<Statement> answered_;
  Digest progress_ = {};
  std::list<NodePair::Answer> answers_;
};

// The first transaction has inserted row 1 and holds the lock. The others have asked for it with a
// SELECT, and the leader is confirmed for all of them.
struct WaitingSenders {
  explicit WaitingSenders(std::uint64_t count, std::optional<Rule> broken = {},
                          const CoreLimits& limits = kReleasingEarly)
      : pair(broken, limits) {
    pair.pass_first_moments();
    pair.is_writer_busy = true;
    for (std::uint64_t id = 1; id <= count; ++id) {
      StepSender& sender = senders.emplace_back(pair, id);
      openings.push_back(
          &sender.run(id == 1 ? "INSERT INTO t (id) VALUES (1)" : "SELECT id FROM t"));
    }
    pair.is_writer_busy = false;
    pair.wait(1);
    pair.settle();
    REQUIRE(NodePair::is_applied(*openings.front()));
  }
  // Leaves nothing to be answered after the senders are gone.
  ~WaitingSenders() {
    pair.a->stop();
    pair.work();
  }
  WaitingSenders(const WaitingSenders&) = delete;
  WaitingSenders& operator=(const WaitingSenders&) = delete;

  void decide_all() {
    pair.wait();
    pair.executor.run_later();
    pair.settle();
  }

  std::deque<StepSender> senders;
  NodePair pair;
  std::vector<const NodePair::Answer*> openings;
};

bool reads_undecided_row(const CoreLimits& limits) {
  WaitingSenders all(2, {}, limits);
  const NodePair::Answer& committed = all.senders[0].commit();
  const bool has_read = all.openings[1]->has_value();
  CHECK_FALSE(committed);
  CHECK(all.pair.rows() == 0);
  all.decide_all();
  const Result<WriteReceipt> read = all.openings[1]->value_or(fail(ErrorCode::internal, "none"));
  REQUIRE(read);
  CHECK(read->result.statements.front().rows.size() == 1);
  return has_read;
}

TEST_CASE("the next transaction gets the lock at the draft's commit, but not by default") {
  CHECK(reads_undecided_row(kReleasingEarly));
  CHECK_FALSE(reads_undecided_row({}));
}

TEST_CASE("transactions share a log entry while more wait for the lock") {
  WaitingSenders all(12);
  std::vector<const NodePair::Answer*> commits;
  commits.reserve(4);
  for (std::size_t i = 0; i < 4; ++i) commits.push_back(&all.senders[i].commit());
  CHECK(all.pair.undecided() == 0);
  // The fifth holds the lock and is idle.
  all.decide_all();
  std::set<Index> indexes;
  for (const NodePair::Answer* each : commits) {
    const Result<WriteReceipt> receipt = each->value_or(fail(ErrorCode::internal, "none"));
    REQUIRE(receipt);
    indexes.insert(receipt->index);
  }
  CHECK(indexes.size() == 1);
  CHECK(NodePair::is_applied(all.senders[4].run("INSERT INTO t (id) VALUES (5)")));
}

bool ends_before_the_decision(bool fails, std::optional<Rule> broken) {
  WaitingSenders all(2, broken);
  all.senders[0].commit();
  const NodePair::Answer& end =
      fails ? all.senders[1].run("INSERT INTO t (id) VALUES (1)") : all.senders[1].release();
  const bool is_early = end.has_value();
  all.decide_all();
  REQUIRE(end);
  CHECK(NodePair::is_applied(end) != fails);
  return is_early;
}

TEST_CASE("an error and a rollback wait until what they rest on is decided") {
  for (const bool fails : {true, false}) {
    CHECK_FALSE(ends_before_the_decision(fails, std::nullopt));
    CHECK(ends_before_the_decision(fails, Rule::end_steps_once_decided));
  }
}

bool acknowledges_lost_row(std::optional<Rule> broken) {
  WaitingSenders all(1, broken);
  all.senders[0].release();
  // The first one is in flight, so the second stays in the released batch.
  all.senders.emplace_back(all.pair, 2).replay_and_commit();
  StepSender& writer = all.senders.emplace_back(all.pair, 3);
  writer.remember("INSERT INTO t (id) VALUES (1)", {.rows_affected = 1, .last_insert_id = 1});
  const NodePair::Answer& committed = writer.replay_and_commit();
  REQUIRE(all.pair.draft->released() == 1);
  all.pair.draft->drop_draft();
  all.senders.emplace_back(all.pair, 4).replay_and_commit();
  all.decide_all();
  all.decide_all();
  CHECK(NodePair::is_applied(committed));
  return all.pair.rows() == 0;
}

TEST_CASE(
    "a transaction is not acknowledged if the engine has dropped it from the released batch") {
  CHECK_FALSE(acknowledges_lost_row(std::nullopt));
  CHECK(acknowledges_lost_row(Rule::notice_lost_shelf));
}

TEST_CASE("a new leader finds the order of the commits that the last one has lost") {
  NodePair pair({}, kReleasingEarly);
  std::deque<StepSender> lost;
  std::vector<const NodePair::Answer*> commits;
  for (std::int64_t row = 3; row >= 1; --row) {
    StepSender& sender = lost.emplace_back(pair, static_cast<std::uint64_t>(row));
    sender.remember("INSERT INTO t (id) VALUES (NULL)",
                    {.rows_affected = 1, .last_insert_id = row});
    const NodePair::Answer& refused = sender.commit();
    pair.settle();
    REQUIRE(refused);
    CHECK_FALSE(NodePair::is_applied(refused));
    commits.push_back(&sender.replay_and_commit());
  }
  pair.pass_first_moments();
  pair.executor.run_later();
  pair.settle();
  for (const NodePair::Answer* each : commits) CHECK(NodePair::is_applied(*each));
  CHECK(pair.rows() == 3);
}

}  // namespace
}  // namespace quorate
