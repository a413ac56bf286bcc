// Tests atomicity: batches, savepoints, and what a rollback undoes.
#include <algorithm>

#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

constexpr const char* kCreate = "CREATE TABLE t (id INTEGER PRIMARY KEY, v NOT NULL, u UNIQUE)";

TEST_CASE("what is prepared is seen once it is committed, and one transaction can fail alone") {
  for_every_engine([](TestDatabase& engine) {
    engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT NOT NULL)"});
    const Transaction first = transaction({statement("INSERT INTO t VALUES (1, 'a')")});
    const Transaction bad = transaction(
        {statement("INSERT INTO t VALUES (2, 'b')"), statement("INSERT INTO t VALUES (1, 'c')")});
    const Transaction last =
        transaction({statement("UPDATE t SET v = 'd'"), statement("SELECT count(*) FROM t")});
    const auto prepare = [&] {
      const BatchOutcome outcome = expect_value(engine->prepare({first, bad, last}, {}));
      REQUIRE(outcome.transactions.size() == 3);
      CHECK(outcome.transactions[0].has_value());
      REQUIRE_FALSE(outcome.transactions[1].has_value());
      CHECK(outcome.transactions[1].error().code == ErrorCode::constraint_failed);
      CHECK(outcome.transactions[1].error().statement == 1);
      REQUIRE(outcome.transactions[2].has_value());
      CHECK(outcome.transactions[2]->statements[0].rows_affected == 1);
      CHECK(outcome.transactions[2]->statements[1].rows[0][0] == integer(1));
      CHECK(engine.value("SELECT count(*) FROM t") == integer(0));
    };
    prepare();
    engine->rollback();
    CHECK(engine.value("SELECT count(*) FROM t") == integer(0));
    prepare();
    engine.commit();
    CHECK(engine.rows("SELECT * FROM t") == std::vector<Row>{{integer(1), text("d")}});
    CHECK_FALSE(engine->commit({}).has_value());
  });
}

TEST_CASE("positions grow with each commit") {
  for_every_engine([](TestDatabase& engine) {
    engine.apply({"CREATE TABLE t (a INTEGER)"});
    Position last = engine->get_version();
    for (int i = 0; i < 3; ++i) {
      engine.apply({"INSERT INTO t VALUES (1)"});
      CHECK(engine->get_version() > last);
      last = engine->get_version();
    }
    expect_ok(engine->check_health());
    CHECK_FALSE(engine->version().empty());
  });
}

TEST_CASE("a batch is visible after its commit, and only then") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({kCreate});
    {
      PreparedBatch prepared =
          expect_value(prepare_batch(*engine, batch({"INSERT INTO t VALUES (1, 'a', 1)"}), {}));
      CHECK(engine.value("SELECT count(*) FROM t") == integer(0));
      engine.commit(std::move(prepared), {2, 1});
    }
    CHECK(engine.value("SELECT count(*) FROM t") == integer(1));
  });
}

TEST_CASE("a prepared batch that goes out of scope rolls back") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({kCreate});
    const Digest before = engine.digest();
    {
      expect_value(
          prepare_batch(*engine, batch({"INSERT INTO t VALUES (1, 'a', 1)", "DROP TABLE t"}), {}));
    }
    CHECK(engine.digest() == before);
    CHECK(engine.value("SELECT count(*) FROM t") == integer(0));
    engine.apply({"INSERT INTO t VALUES (1, 'b', 1)"});
    CHECK(engine.value("SELECT v FROM t") == text("b"));
  });
}

TEST_CASE("a transaction that fails leaves no trace and does not disturb the others") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    TestEngine without(name);
    engine.apply({kCreate});
    without.apply({kCreate});
    const Transaction good = transaction({statement("INSERT INTO t VALUES (1, 'a', 1)")});
    const Transaction bad = transaction({statement("INSERT INTO t VALUES (2, 'b', 2)"),
                                         statement("INSERT INTO t VALUES (3, 'c', 1)")});
    const Transaction last = transaction({statement("INSERT INTO t VALUES (4, 'd', 4)")});

    PreparedBatch prepared = expect_value(prepare_batch(*engine, {good, bad, last}, {}));
    const BatchOutcome outcome = prepared.outcome();
    REQUIRE(outcome.transactions.size() == 3);
    CHECK(outcome.transactions[0].has_value());
    REQUIRE_FALSE(outcome.transactions[1].has_value());
    CHECK(outcome.transactions[1].error().code == ErrorCode::constraint_failed);
    CHECK(outcome.transactions[1].error().statement == 1);
    CHECK(outcome.transactions[2].has_value());
    engine.commit(std::move(prepared), {2, 1});

    without.apply({good, last});
    CHECK(engine.rows("SELECT * FROM t ORDER BY id") ==
          without.rows("SELECT * FROM t ORDER BY id"));
    CHECK(engine.content() == without.content());
  });
}

TEST_CASE(
    "it does not matter where in a batch a transaction fails, nor how many batches have failed "
    "before") {
  for_every_replicated_engine([](const std::string& name) {
    constexpr std::size_t kGood = 3;
    TestEngine engine(name);
    TestEngine without(name);
    engine.apply({kCreate});
    without.apply({kCreate});
    std::int64_t next = 0;
    std::uint64_t index = 2;
    for (std::size_t round = 0; round < 200; ++round) {
      Batch good;
      for (std::size_t i = 0; i < kGood; ++i, ++next) {
        good.push_back(transaction(
            {statement("INSERT INTO t VALUES (?, 'a', ?)", {integer(next), integer(next)})}));
      }
      Batch mixed = good;
      // Fails now and then, several times in a row.
      const bool fails = round % 90 < 8;
      const Transaction bad = transaction(
          {statement("UPDATE t SET v = 'b'"), statement("INSERT INTO t VALUES (0, 'c', 0)")});
      if (fails)
        mixed.insert(mixed.begin() + static_cast<std::ptrdiff_t>(round % (kGood + 1)), bad);
      PreparedBatch prepared = expect_value(prepare_batch(*engine, mixed, {}));
      const auto failed = std::ranges::count_if(prepared.outcome().transactions,
                                                [](const auto& outcome) { return !outcome; });
      REQUIRE(failed == (fails ? 1 : 0));
      engine.commit(std::move(prepared), {index++, 1});
      without.apply(good);
    }
    CHECK(engine.content() == without.content());
  });
}

// Adds transactions as the caller that gathers a batch does: extends the held batch, or prepares
// everything again.
std::vector<Result<TransactionResult>> add(TestEngine& engine, std::optional<PreparedBatch>& held,
                                           Batch& good, const Batch& more) {
  const bool is_extended = held && expect_value(held->extend(more, {}));
  Batch run = more;
  if (!is_extended) {
    held.reset();
    run = good;
    run.insert(run.end(), more.begin(), more.end());
    held.emplace(expect_value(prepare_batch(*engine, run, {})));
  }
  auto results = std::move(held->outcome().transactions);
  REQUIRE(results.size() == run.size());
  results.erase(results.begin(), results.end() - static_cast<std::ptrdiff_t>(more.size()));
  for (std::size_t i = 0; i < more.size(); ++i) {
    if (results[i]) good.push_back(more[i]);
  }
  return results;
}

TEST_CASE("a batch that is prepared in parts is the same as one that is prepared at once") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    TestEngine at_once(name);
    engine.apply({kCreate});
    at_once.apply({kCreate});
    std::int64_t next = 0;
    std::uint64_t index = 2;
    for (std::size_t round = 0; round < 100; ++round) {
      std::optional<PreparedBatch> held;
      Batch good;
      for (std::size_t part = 0; part < 3; ++part) {
        Batch more;
        for (std::size_t i = 0; i < 1 + round % 3; ++i, ++next) {
          more.push_back(transaction(
              {statement("INSERT INTO t VALUES (?, 'once', ?)", {integer(next), integer(next)}),
               statement("SELECT count(*) FROM t")}));
        }
        // Now and then, one transaction fails, in any part of the batch and also several times in a
        // row. It conflicts with what was added before it.
        const bool fails = round % 40 < 6 && part == round % 3;
        if (fails)
          more.insert(
              more.begin(),
              transaction(
                  {statement("INSERT INTO t VALUES (?, 'twice', 0)", {integer(next - 1)}),
                   statement("INSERT INTO t VALUES (?, 'twice', 1)", {integer(next - 1)})}));
        const auto results = add(engine, held, good, more);
        const auto failed =
            std::ranges::count_if(results, [](const auto& result) { return !result; });
        REQUIRE(failed == (fails ? 1 : 0));
        CHECK(results.back()->statements[1].rows[0][0] == integer(next));
      }
      engine.commit(std::move(*held), {index++, 1});
      at_once.apply(good);
    }
    CHECK(engine.content() == at_once.content());
  });
}

TEST_CASE("what is added to a batch is rolled back with it, and can be nothing") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({kCreate});
    const Digest before = engine.digest();
    {
      PreparedBatch held =
          expect_value(prepare_batch(*engine, batch({"INSERT INTO t VALUES (1, 'a', 1)"}), {}));
      REQUIRE(expect_value(held.extend({}, {})));
      REQUIRE(expect_value(held.extend(batch({"INSERT INTO t VALUES (2, 'b', 2)"}), {})));
    }
    CHECK(engine.digest() == before);
    CHECK(engine.value("SELECT count(*) FROM t") == integer(0));
    CHECK_FALSE(engine->extend({}, {}).has_value());
    engine.apply({"INSERT INTO t VALUES (1, 'c', 1)"});
  });
}

TEST_CASE("equal batches give equal digests, different ones do not") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine a(name, "n1");
    TestEngine b(name, "n2");
    const std::vector<std::string> sql{
        kCreate, "INSERT INTO t VALUES (1, 'a', 1)", "INSERT INTO t VALUES (2, 'b', 2)",
        "UPDATE t SET v = 'c' WHERE id = 2", "DELETE FROM t WHERE id = 1"};
    a.apply(sql);
    b.apply(sql);
    CHECK(a.digest() == b.digest());
    CHECK(a.digest() != Digest{});
    CHECK(a.content() == b.content());
    a.apply({"UPDATE t SET v = 'x'"});
    b.apply({"UPDATE t SET v = 'y'"});
    CHECK(a.digest() != b.digest());
    CHECK(a.content() != b.content());
    // The digest covers the whole history of changes, so it still differs when the data is equal
    // again.
    a.apply({"UPDATE t SET v = 'z'"});
    b.apply({"UPDATE t SET v = 'z'"});
    CHECK(a.digest() != b.digest());
    CHECK(a.content() == b.content());
  });
}

TEST_CASE("the digest depends on the kind of a change and on the type of a value") {
  for_every_replicated_engine([](const std::string& name) {
    std::vector<Digest> digests;
    for (const std::string& last :
         {"INSERT INTO t VALUES (2, 1, 2)", "INSERT INTO t VALUES (2, '1', 2)",
          "INSERT INTO t VALUES (2, 1.0, 2)", "INSERT INTO t VALUES (2, x'31', 2)",
          "UPDATE t SET id = 2, v = 1, u = 2", "DELETE FROM t", "DROP TABLE t",
          "CREATE TABLE other (a)", "SELECT * FROM t"}) {
      TestEngine engine(name);
      engine.apply({kCreate, "INSERT INTO t VALUES (1, 1, 1)"});
      engine.apply({last});
      digests.push_back(engine.digest());
    }
    for (std::size_t i = 0; i < digests.size(); ++i) {
      for (std::size_t j = 0; j < i; ++j) CHECK(digests[i] != digests[j]);
    }
  });
}

TEST_CASE("an empty batch, or one in which all fails, leaves the digest as it was") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({kCreate});
    const Digest before = engine.digest();
    engine.apply(Batch{});
    CHECK(engine.digest() == before);
    CHECK(engine->get_version() == Position{2, 1});
    PreparedBatch prepared =
        expect_value(prepare_batch(*engine, batch({"INSERT INTO absent VALUES (1)"}), {}));
    engine.commit(std::move(prepared), {3, 2});
    CHECK(engine.digest() == before);
    CHECK(engine->get_version() == Position{3, 2});
  });
}

TEST_CASE("a transaction without statements succeeds") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    const BatchOutcome outcome = engine.apply(Batch{transaction({})});
    CHECK(outcome.transactions[0]->statements.empty());
  });
}

TEST_CASE("while a batch is held, prepare, execute and restore are refused") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    const PreparedBatch prepared = expect_value(prepare_batch(*engine, {}, {}));
    CHECK_FALSE(engine->execute("CREATE TABLE t (a)").has_value());
    CHECK_FALSE(engine->restore(engine.directory() / "absent").has_value());
    CHECK_FALSE(engine->prepare({}, {}).has_value());
  });
}

TEST_CASE("commit without a prepared batch is refused, rollback is not") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    CHECK_FALSE(engine->commit({}).has_value());
    engine->rollback();
    engine.apply({kCreate});
  });
}

}  // namespace
}  // namespace quorate::testing
