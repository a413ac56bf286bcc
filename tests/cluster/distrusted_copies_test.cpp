// Tests how a cluster replaces databases that it cannot trust.
#include <SQLiteCpp/SQLiteCpp.h>
#include <doctest/doctest.h>

#include <fstream>

#include "core/storage/file_log_store.hpp"
#include "engines/registry.hpp"
#include "tests/cluster/harness.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

void change_file(const std::string& path, const std::string& sql) {
  SQLite::Database(path, SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE).exec(sql);
}

// Changes the database of a stopped node so that nothing tells when it starts. Otherwise, all
// copies would be compared at once.
void run_sql_unnoticed(const NodeConfig& node, const std::string& sql) {
  change_file(node.database, sql);
  fs::remove(node.database + ".closed");
}

// Appends an entry that no node can apply. It cannot occur in practice, but stands for failures
// with unforeseen causes.
void append_entry(const NodeConfig& node, const std::string& payload) {
  auto log = FileLogStore::open(node.log);
  REQUIRE(log);
  const Position last = (*log)->load()->last();
  REQUIRE((*log)->write({.hard_state = {},
                         .truncate_from = {},
                         .append = {{.index = last.index + 1,
                                     .term = last.term,
                                     .kind = EntryKind::batch,
                                     .payload = std::make_shared<const std::string>(payload)}}}));
}

// Returns whether the table t soon has so many rows on this node.
bool has_rows(EmbeddedCluster& cluster, const std::string& node, std::int64_t rows) {
  return eventually([&] {
    return read_integer(cluster, "SELECT count(*) FROM t", ReadConsistency::local, node) == rows;
  });
}

TEST_CASE("a node that another program has written to is quarantined, and repairs itself") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  const auto first =
      write(*cluster, {"CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1)"});
  REQUIRE(first);
  CHECK(*read_integer(*cluster, "SELECT count(*) FROM t", ReadConsistency::local, "n3",
                      first->index) == 1);
  change_file(config.nodes[2].database, "DELETE FROM t");
  REQUIRE(write(*cluster, {"INSERT INTO t VALUES (2)"}));
  const auto state_of_n3 = [&] { return cluster->coordinator().known_status().nodes[2].state; };
  const bool was_away =
      eventually([&] { return state_of_n3() != "running"; }, std::chrono::milliseconds(1));
  CHECK(was_away);
  REQUIRE(write(*cluster, {"INSERT INTO t VALUES (3)"}));
  wait_until_caught_up(*cluster);
  CHECK(*read_integer(*cluster, "SELECT count(*) FROM t", ReadConsistency::local, "n3") == 3);
  require_equal(*cluster);
  CHECK_FALSE(fs::exists(config.nodes[2].database + ".quarantined"));
}

TEST_CASE("a leader that another program has written to makes way, and repairs itself") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster, {"CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1)"}));
  REQUIRE(leader_of(*cluster) == "n1");
  // The leader responds before its own database has the rows.
  wait_until_caught_up(*cluster);
  change_file(config.nodes[0].database, "DELETE FROM t");
  REQUIRE(write(*cluster, {"INSERT INTO t VALUES (2)"}));
  wait_until_caught_up(*cluster);
  CHECK(*read_integer(*cluster, "SELECT count(*) FROM t", ReadConsistency::local, "n1") == 2);
  require_equal(*cluster);
}

TEST_CASE("a single node refuses a copy that another program has written to") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory, 1);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster, {"CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1)"}));
  wait_until_caught_up(*cluster);
  change_file(config.nodes[0].database, "INSERT INTO t VALUES (2)");
  CHECK(eventually([&] {
    const ClusterStatus status = cluster->coordinator().known_status();
    return !status.nodes.empty() && status.nodes.front().state == "repairing" &&
           status.nodes.front().detail.contains("do not match their checksums");
  }));
}

TEST_CASE("a copy that cannot take an entry is replaced") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster, {"CREATE TABLE t (id INTEGER PRIMARY KEY)",
                           "INSERT INTO t VALUES (1), (2), (3), (4), (5)"}));
  wait_until_caught_up(*cluster);
  cluster->stop();
  run_sql_unnoticed(config.nodes[1], "DROP TABLE t");
  cluster = open_cluster(config);
  REQUIRE(write(*cluster, {"INSERT INTO t VALUES (6)"}));
  CHECK(has_rows(*cluster, "n2", 6));
  wait_until_caught_up(*cluster);
  require_equal(*cluster);
}

TEST_CASE("a leader whose table is missing does not cost the others their rows") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  const std::string create = "CREATE TABLE t (id INTEGER PRIMARY KEY)";
  REQUIRE(write(*cluster, {create, "INSERT INTO t VALUES (1)"}));
  wait_until_caught_up(*cluster);
  cluster->stop();
  run_sql_unnoticed(config.nodes[0], "DROP TABLE t");
  cluster = open_cluster(config);
  REQUIRE(leader_of(*cluster) == "n1");
  // It runs on a sound copy, where the table exists.
  CHECK_FALSE(write(*cluster, {create}));
  CHECK(has_rows(*cluster, "n1", 1));
  wait_until_caught_up(*cluster);
  require_equal(*cluster);
}

TEST_CASE("a node that fails on the same entry again after its repair stops, and says so") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory, 1);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster, {"CREATE TABLE t (id INTEGER PRIMARY KEY)"}));
  cluster->stop();
  append_entry(config.nodes[0], "this is no batch");
  cluster = EmbeddedCluster::open(config).value();
  NodeStatus node;
  eventually([&] {
    const ClusterStatus status = cluster->coordinator().known_status();
    if (!status.nodes.empty()) node = status.nodes.front();
    return node.state == "failed";
  });
  CHECK(node.state == "failed");
  CHECK(node.detail.find("failed again in the same way") != std::string::npos);
  CHECK(node.detail.find("cannot take entry") != std::string::npos);
}

}  // namespace
}  // namespace quorate
