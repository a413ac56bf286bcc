// Tests what a cluster of real SQLite nodes guarantees while nodes stop and start.
#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <thread>

#include "core/storage/file_log_store.hpp"
#include "tests/cluster/harness.hpp"
#include "tests/idle_clock.hpp"

namespace quorate {
namespace {

constexpr const char* kCreate =
    "CREATE TABLE item (id INTEGER PRIMARY KEY, value INTEGER, version INTEGER DEFAULT 1)";
constexpr const char* kCount = "SELECT count(*) FROM item";

TEST_CASE("a transaction is on every node, or on none") {
  const TemporaryDirectory directory;
  auto cluster = open_cluster(config_in(directory));
  REQUIRE(write(*cluster, {kCreate, "INSERT INTO item (id, value) VALUES (1, 10), (2, 20)"}));
  const auto failed = write(*cluster, {"INSERT INTO item (id, value) VALUES (3, 30)",
                                       "INSERT INTO item (id, value) VALUES (1, 0)"});
  REQUIRE_FALSE(failed);
  CHECK(failed.error().code == ErrorCode::constraint_failed);
  CHECK(failed.error().statement == 1U);
  CHECK(failed.error().outcome == Outcome::not_applied);
  const auto last = write(
      *cluster, {"UPDATE item SET value = 11, version = version + 1 WHERE id = 1 AND version = 1"});
  REQUIRE(last);
  for (const char* node : {"n1", "n2", "n3"}) {
    CHECK(*read_integer(*cluster, kCount, ReadConsistency::local, node, last->index) == 2);
    CHECK(*read_integer(*cluster, "SELECT value FROM item WHERE id = 1", ReadConsistency::local,
                        node, last->index) == 11);
  }
  require_equal(*cluster);
}

TEST_CASE("the preferred leader leads from the start") {
  const TemporaryDirectory directory;
  auto cluster = open_cluster(config_in(directory));
  CHECK(leader_of(*cluster) == "n1");
}

TEST_CASE("dual_write needs every node, quorum a majority, and the switch holds for what follows") {
  const TemporaryDirectory directory;
  auto cluster = open_cluster(config_in(directory));
  REQUIRE(write(*cluster, {kCreate}));
  REQUIRE(set_mode(*cluster, ConsistencyMode::dual_write));
  const auto both = write(*cluster, {"INSERT INTO item (id, value) VALUES (1, 1)"});
  REQUIRE(both);
  CHECK(both->mode == ConsistencyMode::dual_write);
  CHECK(both->nodes->committed == std::vector<std::string>{"n1", "n2", "n3"});
  cluster->stop_node("n3");
  const auto refused = write(*cluster, {"INSERT INTO item (id, value) VALUES (2, 2)"});
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == ErrorCode::node_unavailable);
  CHECK(refused.error().node == "n3");
  CHECK(refused.error().outcome == Outcome::not_applied);
  CHECK(*read_integer(*cluster, kCount) == 1);
  REQUIRE(set_mode(*cluster, ConsistencyMode::quorum));
  const auto accepted = write(*cluster, {"INSERT INTO item (id, value) VALUES (2, 2)"});
  REQUIRE(accepted);
  CHECK(accepted->nodes->pending == std::vector<std::string>{"n3"});
  const auto strengthened =
      write(*cluster, {"INSERT INTO item (id, value) VALUES (3, 3)"}, ConsistencyMode::dual_write);
  CHECK_FALSE(strengthened);
  REQUIRE(cluster->start_node("n3"));
  CHECK(*read_integer(*cluster, kCount, ReadConsistency::local, "n3", accepted->index) == 2);
  require_equal(*cluster);
}

TEST_CASE(
    "the leader may die again and again: nothing acknowledged is lost, nothing refused appears") {
  const TemporaryDirectory directory;
  auto cluster = open_cluster(config_in(directory));
  REQUIRE(write(*cluster, {kCreate}));
  std::atomic<bool> stop = false;
  std::atomic<int> acknowledged = 0;
  struct Client {
    std::vector<std::int64_t> applied;
    std::vector<std::int64_t> not_applied;
  };
  std::vector<Client> clients(4);
  std::vector<std::thread> threads;
  for (std::size_t i = 0; i < clients.size(); ++i) {
    threads.emplace_back([&, i] {
      for (std::int64_t n = 0; !stop; ++n) {
        const std::int64_t id = n * 100 + static_cast<std::int64_t>(i);
        const auto receipt = write(
            *cluster, {"INSERT INTO item (id, value) VALUES (" + std::to_string(id) + ", 0)"});
        if (receipt) {
          clients[i].applied.push_back(id);
          ++acknowledged;
        }
        if (!receipt && receipt.error().outcome == Outcome::not_applied)
          clients[i].not_applied.push_back(id);
      }
    });
  }
  for (int round = 0; round < 6; ++round) {
    std::this_thread::sleep_for(std::chrono::milliseconds(300));
    const bool has_progress = eventually([&] { return acknowledged >= 10 * (round + 1); });
    CHECK(has_progress);
    std::string leader = leader_of(*cluster);
    if (leader.empty()) leader = "n1";
    cluster->stop_node(leader);
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    REQUIRE(cluster->start_node(leader));
    wait_until_ready(*cluster);
  }
  stop = true;
  for (std::thread& thread : threads) thread.join();
  std::size_t applied = 0;
  for (const Client& client : clients) {
    applied += client.applied.size();
    for (const std::int64_t id : client.applied) {
      CHECK(*read_integer(*cluster, "SELECT count(*) FROM item WHERE id = " + std::to_string(id)) ==
            1);
    }
    for (const std::int64_t id : client.not_applied) {
      CHECK(*read_integer(*cluster, "SELECT count(*) FROM item WHERE id = " + std::to_string(id)) ==
            0);
    }
  }
  CHECK(applied > 50);
  require_equal(*cluster);
}

TEST_CASE("without a majority nothing is written, and the client is told so in time") {
  const TemporaryDirectory directory;
  auto cluster = open_cluster(config_in(directory));
  REQUIRE(write(*cluster, {kCreate}));
  cluster->stop_node("n2");
  cluster->stop_node("n3");
  const auto begin = std::chrono::steady_clock::now();
  const auto lost = write(*cluster, {"INSERT INTO item (id, value) VALUES (1, 1)"}, {},
                          std::chrono::milliseconds(800));
  REQUIRE_FALSE(lost);
  CHECK(std::chrono::steady_clock::now() - begin < std::chrono::seconds(5));
  testing::IdleClock::let_pass(std::chrono::seconds(1));
  // However long there has been no leader, a request waits for one until its own deadline.
  const auto time = 2 * cluster->config().timing.election_timeout;
  const auto patient = std::chrono::steady_clock::now();
  const auto refused = write(*cluster, {"INSERT INTO item (id, value) VALUES (2, 2)"}, {}, time);
  CHECK(std::chrono::steady_clock::now() - patient >= time);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == ErrorCode::no_leader);
  CHECK(refused.error().outcome == Outcome::not_applied);
  REQUIRE(cluster->start_node("n2"));
  REQUIRE(cluster->start_node("n3"));
  wait_until_ready(*cluster);
  CHECK(*read_integer(*cluster, "SELECT count(*) FROM item WHERE id = 2") == 0);
  require_equal(*cluster);
}

TEST_CASE("a request that is sent right after a restart is not refused") {
  const TemporaryDirectory directory;
  auto cluster = open_cluster(config_in(directory));
  REQUIRE(write(*cluster, {kCreate}));
  const auto insert = [&cluster] {
    const auto written = write(*cluster, {"INSERT INTO item (value) VALUES (1)"});
    REQUIRE_MESSAGE(written, (written ? "" : written.error().message));
  };
  for (int restart = 0; restart < 10; ++restart) {
    // Every other time, the preferred leader lacks the end of the log.
    if (restart % 2 == 0) {
      cluster->stop_node("n1");
      insert();
    }
    cluster.reset();
    auto opened = EmbeddedCluster::open(config_in(directory));
    REQUIRE(opened);
    cluster = std::move(*opened);
    insert();
  }
  CHECK(*read_integer(*cluster, kCount) == 15);
}

TEST_CASE("what is accepted before a stop is answered, what comes after is refused") {
  const TemporaryDirectory directory;
  auto cluster = open_cluster(config_in(directory));
  REQUIRE(write(*cluster, {kCreate}));
  std::atomic<int> answered = 0;
  for (int i = 0; i < 200; ++i) {
    Transaction transaction;
    transaction.statements = {{.sql = "INSERT INTO item (value) VALUES (1)", .parameters = {}}};
    cluster->coordinator().write(
        std::move(transaction),
        {.deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10)},
        [&answered](const auto& receipt) { answered += receipt ? 1 : 0; });
  }
  CHECK(cluster->stop());
  CHECK(answered == 200);
  const auto late = write(*cluster, {"INSERT INTO item (value) VALUES (1)"});
  REQUIRE_FALSE(late);
  CHECK(late.error().code == ErrorCode::shutting_down);
  cluster = open_cluster(config_in(directory));
  CHECK(*read_integer(*cluster, kCount) == 200);
}

TEST_CASE("every query is answered, also those that wait in a node that stops") {
  const TemporaryDirectory directory;
  auto cluster = open_cluster(config_in(directory));
  REQUIRE(write(*cluster, {kCreate}));
  wait_until_caught_up(*cluster);
  constexpr int kQueries = 500;
  std::atomic<int> answered = 0;
  std::atomic<int> refused = 0;
  for (int i = 0; i < kQueries; ++i) {
    cluster->coordinator().query(
        {.sql = kCount, .parameters = {}},
        {.consistency = ReadConsistency::local,
         .deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10),
         .node = "n2"},
        [&](const Result<QueryResponse>& answer) {
          answer ? ++answered : ++refused;
          if (!answer) {
            INFO(answer.error().message);
            CHECK(answer.error().code == ErrorCode::node_unavailable);
          }
        });
  }
  cluster->stop_node("n2");
  // An interrupted query is tried again after a pause, and only then refused.
  testing::IdleClock::let_pass(std::chrono::milliseconds(200));
  CHECK(answered + refused == kQueries);
}

TEST_CASE("a row is read at once by its key, and what could take long or has to wait is not") {
  const TemporaryDirectory directory;
  auto cluster = open_cluster(config_in(directory));
  const auto written = write(*cluster, {kCreate, "INSERT INTO item (id, value) VALUES (1, 10)"});
  REQUIRE(written);
  MultiDbCoordinator& coordinator = cluster->coordinator();
  Query point{.sql = "SELECT value FROM item WHERE id = 1", .parameters = {}};
  auto answer = coordinator.try_fast_query(
      point, {.consistency = ReadConsistency::leader, .min_index = written->index});
  CHECK_FALSE(answer);
  // A query counts as short once it has been timed.
  for (int i = 0; i < 1'000 && !answer; ++i) {
    REQUIRE(read_integer(*cluster, point.sql, ReadConsistency::leader));
    answer = coordinator.try_fast_query(
        point, {.consistency = ReadConsistency::leader, .min_index = written->index});
  }
  REQUIRE(answer);
  REQUIRE(*answer);
  CHECK((*answer)->result.rows == std::vector<Row>{{std::int64_t{10}}});
  CHECK((*answer)->result.index >= written->index);

  CHECK_FALSE(coordinator.try_fast_query(
      point, {.consistency = ReadConsistency::linearizable, .min_index = 0}));
  CHECK_FALSE(coordinator.try_fast_query(
      point, {.consistency = ReadConsistency::leader, .min_index = written->index + 1000}));
  CHECK_FALSE(coordinator.try_fast_query(
      point, {.consistency = ReadConsistency::local, .min_index = 0, .node = "n9"}));

  Query count{.sql = "SELECT count(*) FROM item", .parameters = {}};
  for (int i = 0; i < 10; ++i)
    CHECK(*read_integer(*cluster, count.sql, ReadConsistency::leader) == 1);
  CHECK_FALSE(
      coordinator.try_fast_query(count, {.consistency = ReadConsistency::leader, .min_index = 0}));
}

TEST_CASE("a cluster of one and of two work as far as they can") {
  for (const std::size_t nodes : {1, 2}) {
    const TemporaryDirectory directory;
    auto cluster = open_cluster(config_in(directory, nodes));
    REQUIRE(set_mode(*cluster, ConsistencyMode::dual_write));
    REQUIRE(write(*cluster, {kCreate, "INSERT INTO item (id, value) VALUES (1, 1)"}));
    require_equal(*cluster);
  }
}

TEST_CASE(
    "the log is compacted once every database is durable, and the nodes start from what is left") {
  const TemporaryDirectory directory;
  auto cluster = open_cluster(config_in(directory));
  REQUIRE(write(*cluster, {"CREATE TABLE big (id INTEGER PRIMARY KEY, value BLOB)"}));
  for (int i = 0; i < 24; ++i) {
    REQUIRE(write(*cluster, {"INSERT INTO big (value) VALUES (randomblob(3000000))"}));
  }
  const auto is_compacted = [](const NodeCounts& node) { return node.log_bytes < 60'000'000; };
  REQUIRE(eventually(
      [&] { return std::ranges::all_of(cluster->coordinator().counts().nodes, is_compacted); }));
  // A log stores its new base with the next write.
  REQUIRE(write(*cluster, {"CREATE TABLE later (a)"}));
  wait_until_caught_up(*cluster);
  REQUIRE(cluster->stop());
  for (const NodeConfig& node : cluster->config().nodes) {
    auto log = FileLogStore::open(node.log);
    REQUIRE(log);
    CHECK((*log)->load()->base.index > 5);
  }
  cluster = open_cluster(config_in(directory));
  CHECK(*read_integer(*cluster, "SELECT count(*) FROM big") == 24);
  require_equal(*cluster);
}

}  // namespace
}  // namespace quorate
