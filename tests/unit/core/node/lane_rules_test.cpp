// Tests the rules of further databases that random runs hardly ever need, each with its control.
#include <doctest/doctest.h>

#include "tests/unit/core/node/node_pair.hpp"

namespace quorate {
namespace {

// Writes to a further database, which has the table t.
struct PairWithTenant : NodePair {
  explicit PairWithTenant(std::optional<Rule> broken) : NodePair(broken) {
    wait(150'000);
    lanes.run_later();
    settle();
    database = 7;
    ask(CatalogCall{{.id = database, .name = "shop"}});
    settle();
    REQUIRE((response && *response));
    const Answer& created = submit("CREATE TABLE t (id INTEGER PRIMARY KEY)");
    settle();
    REQUIRE(is_applied(created));
  }

  void ask(CallBody body, Term term = 0) {
    response.reset();
    const DatabaseId id = std::holds_alternative<WriteCall>(body) ? database : kMainDatabase;
    a->serve({.term = term, .timeout_us = 60'000'000, .body = std::move(body), .database = id},
             [this](Result<CallResponse> given) { response = std::move(given); });
  }

  // Lets lanes be opened again, or closed. For the consensus, no time passes.
  void rest(int seconds) {
    for (int step = 0; step < 20 * seconds; ++step) {
      lanes.time_us = executor.time_us += 50'000;
      lanes.run_later();
      work();
    }
  }

  void set_mode(ConsistencyMode mode) {
    ask(ModeCall{mode});
    settle();
    REQUIRE(a->mode() == mode);
  }

  // Other threads do that while the database runs the SQL of its next batch.
  void set_mode_during_next_batch(ConsistencyMode mode) {
    databases["a"].disks.at(database)->fault = [this, mode](std::string_view operation) {
      if (operation == "prepare" && a->mode() != mode) set_mode(mode);
      return std::optional<Error>();
    };
  }

  std::optional<Result<CallResponse>> response;
};

bool builds_on_stale_copy(std::optional<Rule> broken) {
  PairWithTenant pair(broken);
  // Otherwise, b would get the leadership.
  pair.b->announce_stop();
  pair.settle();
  pair.wait();
  pair.insert(1);
  pair.work();
  const Index proposed = pair.a->consensus_view().last_index;
  REQUIRE(pair.a->consensus_view().commit < proposed);

  MemoryDisk& disk = *pair.databases["a"].disks.at(pair.database);
  disk.fault = [](std::string_view) { return Error{.code = ErrorCode::io_error, .message = ""}; };
  pair.wait();
  pair.insert(2);
  pair.work();
  disk.fault = nullptr;
  REQUIRE(pair.a->counts().lacking_databases == 1);
  pair.rest(3);
  REQUIRE(pair.a->counts().lacking_databases == 0);
  pair.insert(3);
  pair.work();
  if (pair.a->consensus_view().last_index > proposed) return true;

  pair.settle();
  const auto& next = pair.insert(4);
  pair.settle();
  CHECK(NodePair::is_applied(next));
  CHECK(disk.current()->tables.find("t")->rows.size() == 2);
  return false;
}

TEST_CASE("a database that is opened again writes nothing before its own proposals are applied") {
  CHECK_FALSE(builds_on_stale_copy({}));
  CHECK(builds_on_stale_copy(Rule::wait_for_own_proposals));
}

bool runs_copy_again(std::optional<Rule> broken) {
  PairWithTenant pair(broken);
  const auto forward = [&pair] {
    Transaction transaction{.id = "x", .statements = {{.sql = "INSERT INTO t (id) VALUES (NULL)"}}};
    pair.ask(WriteCall{.transaction = std::move(transaction)}, pair.a->leadership().term);
    pair.settle();
    REQUIRE((pair.response && *pair.response));
  };
  forward();
  pair.rest(15);
  REQUIRE(pair.a->counts().open_databases == 0);
  forward();
  return pair.databases["a"].content_of(pair.database)->tables.find("t")->rows.size() != 1;
}

TEST_CASE("a copy of a forwarded write is recognized after its database was closed") {
  CHECK_FALSE(runs_copy_again({}));
  CHECK(runs_copy_again(Rule::keep_outcomes_when_closed));
}

TEST_CASE("a database has a new mode before main, which is busy, has applied it") {
  PairWithTenant pair({});
  pair.ask(ModeCall{ConsistencyMode::dual_write});
  const Index before = pair.a->consensus_view().last_index;
  for (pair.work(); pair.a->consensus_view().last_index == before; pair.work()) pair.deliver();
  pair.is_writer_busy = true;
  pair.settle();
  const Index changed = pair.a->consensus_view().last_index;
  REQUIRE(pair.a->consensus_view().commit == changed);

  std::optional<ConsistencyMode> seen;
  pair.a->reads().when_applied(pair.database, changed, pair.executor.time_us + 1'000'000,
                               [&](const Result<void>& reached) {
                                 if (reached) seen = pair.a->mode();
                               });
  pair.settle();
  CHECK(seen == ConsistencyMode::dual_write);
  CHECK(pair.a->applied_index() < changed);
}

TEST_CASE("a write that asks for dual_write gets it, although the mode changes under its batch") {
  PairWithTenant pair({});
  pair.set_mode(ConsistencyMode::dual_write);
  pair.set_mode_during_next_batch(ConsistencyMode::quorum);
  pair.insert(1);
  NodePair::Answer answer;
  Transaction transaction{.id = "x", .statements = {{.sql = "INSERT INTO t (id) VALUES (2)"}}};
  transaction.mode = ConsistencyMode::dual_write;
  pair.a->submit({.transaction = std::move(transaction),
                  .deadline_us = pair.executor.time_us + 60'000'000,
                  .done = [&answer](Result<WriteReceipt> given) { answer = std::move(given); },
                  .database = pair.database});
  pair.settle();
  REQUIRE(pair.a->mode() == ConsistencyMode::quorum);
  REQUIRE(NodePair::is_applied(answer));
  CHECK((*answer)->mode == ConsistencyMode::dual_write);
}

TEST_CASE("a batch that runs on top of an undecided one does not turn into dual_write") {
  PairWithTenant pair({});
  pair.wait();
  const auto& first = pair.insert(1);
  pair.work();
  pair.set_mode_during_next_batch(ConsistencyMode::dual_write);
  pair.wait();
  const auto& second = pair.insert(2);
  pair.work();
  pair.settle();
  REQUIRE(pair.a->mode() == ConsistencyMode::dual_write);
  CHECK(NodePair::is_applied(first));
  REQUIRE(NodePair::is_applied(second));
  CHECK((*second)->mode == ConsistencyMode::quorum);
  CHECK(pair.a->counts().lacking_databases == 0);
}

TEST_CASE("a change of the catalog that was sent in another term has no effect") {
  PairWithTenant pair({});
  pair.ask(CatalogCall{{.id = 8, .name = "late"}}, pair.a->leadership().term + 1);
  pair.settle();
  REQUIRE((pair.response && !*pair.response));
  CHECK(pair.response->error().code == ErrorCode::no_leader);
  CHECK_FALSE(pair.a->catalog().find(8));
}

}  // namespace
}  // namespace quorate
