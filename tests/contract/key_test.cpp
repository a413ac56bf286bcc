// Tests outcomes stored under idempotency keys: with the data, until they expire, and in snapshots.
#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

constexpr std::int64_t kSecond = 1'000'000;

// Commits one INSERT at this time and stores the outcomes with it.
void insert_and_keep(TestEngine& engine, std::int64_t clock_us, Position position,
                     std::vector<KeyedOutcome> outcomes) {
  PreparedBatch prepared = expect_value(
      prepare_batch(*engine, {transaction({statement("INSERT INTO t (v) VALUES ('x')")})}, {}));
  engine.commit(std::move(prepared), position,
                {.clock_us = clock_us, .outcomes = std::move(outcomes)});
}

std::optional<std::string> kept(TestEngine& engine, const std::string& key) {
  return expect_value(engine->find_outcome(key));
}

TEST_CASE("what is kept under a key is there after the commit, also after a restart") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v)"});
    CHECK(kept(engine, "k") == std::nullopt);
    const std::string bytes("any\0bytes\xff", 10);
    {
      PreparedBatch prepared =
          expect_value(prepare_batch(*engine, batch({"INSERT INTO t (v) VALUES ('x')"}), {}));
      CHECK(kept(engine, "k") == std::nullopt);
    }
    CHECK(kept(engine, "k") == std::nullopt);
    insert_and_keep(engine, 2 * kSecond, {2, 1},
                    {{"k", kSecond, bytes}, {"K", kSecond, ""}, {"it's", kSecond, "q"}});
    CHECK(kept(engine, "k") == bytes);
    CHECK(kept(engine, "K") == "");
    CHECK(kept(engine, "it's") == "q");
    CHECK(kept(engine, "other") == std::nullopt);
    engine.reopen();
    CHECK(kept(engine, "k") == bytes);
    CHECK(engine.value("SELECT count(*) FROM t") == integer(1));
  });
}

TEST_CASE("outcomes are stored with what the transactions have changed") {
  for_every_engine([](TestDatabase& engine) {
    engine.apply({"CREATE TABLE t (a INTEGER)"});
    const std::string bytes("any\0bytes\xff", 10);
    const KeyedOutcome outcome{.key = "it's\na key", .keep_us = 60 * kSecond, .bytes = bytes};
    const auto kept_now = [&] { return expect_value(engine->find_outcome(outcome.key)); };
    const Batch batch{transaction({statement("INSERT INTO t VALUES (1)")})};
    CHECK(kept_now() == std::nullopt);
    expect_value(engine->prepare(batch, {}));
    engine->rollback();
    CHECK(kept_now() == std::nullopt);
    expect_value(engine->prepare(batch, {}));
    engine.commit({outcome});
    CHECK(kept_now() == bytes);
    CHECK(engine.value("SELECT count(*) FROM t") == integer(1));
  });
}

TEST_CASE("it is kept until the clock of the transactions has gone on for so long, and no longer") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v)"});
    insert_and_keep(engine, 100 * kSecond, {2, 1},
                    {{"short", kSecond, "1"}, {"long", 60 * kSecond, "2"}});
    insert_and_keep(engine, 101 * kSecond - 1, {3, 1}, {});
    CHECK(kept(engine, "short") == "1");
    insert_and_keep(engine, 101 * kSecond, {4, 1}, {});
    CHECK(kept(engine, "short") == std::nullopt);
    CHECK(kept(engine, "long") == "2");
    insert_and_keep(engine, 102 * kSecond, {5, 1}, {{"short", kSecond, "again"}});
    CHECK(kept(engine, "short") == "again");
    const ContentDigest content = engine.content();
    CHECK(content.tables.at("_cluster_keys").rows == 2);
  });
}

TEST_CASE("one wrong clock neither ends what is kept nor stops the time") {
  for_every_replicated_engine([](const std::string& name) {
    constexpr std::int64_t kDay = 86'400 * kSecond;
    constexpr std::int64_t kNow = 20'000 * kDay;
    TestEngine engine(name);
    engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v)"});
    std::uint64_t index = 2;
    const auto write_at = [&](std::int64_t clock_us, std::vector<KeyedOutcome> outcomes = {}) {
      insert_and_keep(engine, clock_us, {index++, 1}, std::move(outcomes));
      return expect_value(engine->read_meta())->clock_us;
    };
    write_at(kNow, {{"k", kDay, "o"}});
    CHECK(write_at(kNow + 400 * kDay) == kNow + 400 * kDay);
    CHECK(write_at(kNow + kSecond) == kNow + kSecond);
    CHECK(write_at(kSecond) == kSecond);
    CHECK(write_at(kNow + 2 * kSecond) == kNow + 2 * kSecond);
    // The cluster was off for a week.
    CHECK(write_at(kNow + 7 * kDay) == kNow + 7 * kDay);
    CHECK(kept(engine, "k") == "o");
    for (std::int64_t minute = 1; minute <= 24 * 60; ++minute)
      write_at(kNow + 7 * kDay + minute * 60 * kSecond);
    CHECK(kept(engine, "k") == std::nullopt);
  });
}

TEST_CASE("what is over is removed as more is kept, equally on equal nodes") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine one(name);
    TestEngine other(name, "n2");
    for (TestEngine* engine : {&one, &other}) {
      engine->apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v)"});
      for (std::uint64_t i = 0; i < 200; ++i) {
        const auto clock_us = static_cast<std::int64_t>(i) * kSecond;
        insert_and_keep(*engine, clock_us, {2 + i, 1},
                        {{"k" + std::to_string(i), 5 * kSecond, "o"}});
      }
    }
    CHECK(one.content() == other.content());
    CHECK(one.content().tables.at("_cluster_keys").rows < 30);
    CHECK(kept(one, "k199") == "o");
  });
}

TEST_CASE("a snapshot holds what is kept under keys") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v)"});
    insert_and_keep(engine, 2 * kSecond, {2, 1}, {{"k", kSecond, "o"}});
    const std::filesystem::path file = engine.directory() / "snapshot";
    expect_value(engine->snapshot(file));
    TestEngine other(name, "n2");
    other.detach_follower();
    expect_ok(other->restore(file));
    CHECK(kept(other, "k") == "o");
    CHECK(other.content() == engine.content());
  });
}

TEST_CASE("the results of a transaction with a key are bounded by what may be kept") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v)"});
    Transaction large =
        transaction({statement("INSERT INTO t (v) VALUES (?)", {text(std::string(1'000, 'x'))}),
                     statement("SELECT v FROM t")});
    expect_value(prepare_batch(*engine, {large}, {.max_kept_bytes = 500}));
    large.key = IdempotencyKey{.key = "k"};
    CHECK(engine.failure(large, {.max_kept_bytes = 500}).code == ErrorCode::result_too_large);
    expect_value(prepare_batch(*engine, {large}, {.max_kept_bytes = 5'000}));
  });
}

TEST_CASE("what may be kept is measured as it is stored, with the names of columns") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply(batch({"CREATE TABLE t (" + std::string(400, 'c') + ")"}));
    Transaction reads = transaction(std::vector<Statement>(10, statement("SELECT * FROM t")));
    CHECK(engine.failure(reads, {.max_bytes = 2'000}).code == ErrorCode::result_too_large);
    Transaction writes =
        transaction(std::vector<Statement>(100, statement("INSERT INTO t VALUES (1)")));
    expect_value(prepare_batch(*engine, {writes}, {.max_kept_bytes = 500}));
    for (Transaction* each : {&reads, &writes}) {
      each->key = IdempotencyKey{.key = "k"};
      CHECK(engine.failure(*each, {.max_kept_bytes = 500}).code == ErrorCode::result_too_large);
      CHECK(expect_value(prepare_batch(*engine, {*each}, {.max_kept_bytes = 5'000}))
                .outcome()
                .transactions[0]
                .has_value());
    }
  });
}

}  // namespace
}  // namespace quorate::testing
