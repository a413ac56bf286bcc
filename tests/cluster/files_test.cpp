// Tests how a cluster handles the files that it finds.
#include <SQLiteCpp/SQLiteCpp.h>
#include <doctest/doctest.h>

#include <fstream>
#include <thread>

#include "core/storage/file_log_store.hpp"
#include "engines/registry.hpp"
#include "tests/cluster/harness.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

void run_sql(const std::string& path, const std::string& sql) {
  SQLite::Database(path, SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE).exec(sql);
}

void remove_node_files(const NodeConfig& node) {
  for (const char* suffix : {"", "-wal", "-shm"}) fs::remove(node.database + suffix);
  fs::remove_all(node.log);
}

// Leaves two pages. Most of a small database's file is only reserved.
void cut_short(const fs::path& file) {
  // If a reader was the last to close it, the write-ahead log still has all pages.
  run_sql(file.string(), "PRAGMA wal_checkpoint(TRUNCATE)");
  fs::resize_file(file, 8'192);
}

// Damages the middle of the log. What follows is intact, so this cannot be a write that a crash
// interrupted.
void damage_log(const NodeConfig& node) {
  std::fstream file(fs::path(node.log) / "0000000000000000.segment",
                    std::ios::in | std::ios::out | std::ios::binary);
  REQUIRE(file.is_open());
  constexpr std::streamoff kPlace = 300;
  file.seekg(kPlace);
  const auto damaged = static_cast<char>(~file.get());
  file.seekp(kPlace);
  file.put(damaged);
}

TEST_CASE("an existing SQLite database becomes everybody's content") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  run_sql(config.nodes[0].database,
          "CREATE TABLE old (id INTEGER PRIMARY KEY, name TEXT); INSERT INTO old VALUES (1, 'x'), "
          "(2, 'y')");
  auto cluster = open_cluster(config);
  for (const char* node : {"n1", "n2", "n3"}) {
    CHECK(*read_integer(*cluster, "SELECT count(*) FROM old", ReadConsistency::local, node) == 2);
  }
  REQUIRE(write(*cluster, {"INSERT INTO old VALUES (3, 'z')"}));
  require_equal(*cluster);
}

TEST_CASE("after a stop, each database file has the last write that was answered") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  for (int i = 0; i < 10; ++i) {
    const std::string table = "t" + std::to_string(i);
    auto cluster = open_cluster(config);
    wait_until_caught_up(*cluster);
    REQUIRE(write(*cluster, {"CREATE TABLE " + table + " (id INTEGER PRIMARY KEY)"}));
    cluster.reset();
    for (const NodeConfig& node : config.nodes)
      CHECK(SQLite::Database(node.database, SQLite::OPEN_READWRITE).tableExists(table));
  }
}

TEST_CASE("a backup with content of its own is refused, and stays as it was") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  run_sql(config.nodes[1].database, "CREATE TABLE mine (id INTEGER)");
  const auto refused = EmbeddedCluster::open(config);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == ErrorCode::identity_mismatch);
  CHECK(refused.error().message.find("n2") != std::string::npos);
  SQLite::Database database(config.nodes[1].database);
  CHECK(database.tableExists("mine"));
}

TEST_CASE("a wrong cluster id, node id or role is refused, naming the value") {
  const TemporaryDirectory directory;
  ClusterConfig config = config_in(directory);
  config.cluster_id = "right";
  open_cluster(config)->stop();
  const auto refusal = [](const ClusterConfig& wrong) {
    const auto refused = EmbeddedCluster::open(wrong);
    REQUIRE_FALSE(refused);
    CHECK(refused.error().code == ErrorCode::identity_mismatch);
    return refused.error().message;
  };
  ClusterConfig other = config;
  other.cluster_id = "wrong";
  CHECK(refusal(other).find("cluster id is right, the configuration says wrong") !=
        std::string::npos);
  ClusterConfig swapped = config;
  std::swap(swapped.nodes[1].database, swapped.nodes[2].database);
  std::swap(swapped.nodes[1].log, swapped.nodes[2].log);
  CHECK(refusal(swapped).find("node id is n3, the configuration says n2") != std::string::npos);
  ClusterConfig promoted = config;
  promoted.nodes[0].preferred_leader = false;
  CHECK(refusal(promoted).find("role is master, the configuration says backup") !=
        std::string::npos);
  open_cluster(config);
}

TEST_CASE("a node whose files are gone is rebuilt from the others") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster,
                {"CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1), (2), (3)"}));
  cluster->stop();
  remove_node_files(config.nodes[0]);
  cluster = open_cluster(config);
  REQUIRE(write(*cluster, {"INSERT INTO t VALUES (4)"}));
  wait_until_caught_up(*cluster);
  CHECK(*read_integer(*cluster, "SELECT count(*) FROM t", ReadConsistency::local, "n1") == 4);
  require_equal(*cluster);
}

TEST_CASE("databases that are gone come back from the other nodes, or from the log alone") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster,
                {"CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1), (2), (3)"}));
  for (const std::size_t lost : {3, 1, 2}) {
    cluster->stop();
    for (std::size_t i = 0; i < lost; ++i) fs::remove(config.nodes[i].database);
    cluster = open_cluster(config);
    wait_until_caught_up(*cluster);
    CHECK(*read_integer(*cluster, "SELECT count(*) FROM t", ReadConsistency::local, "n1") == 3);
    require_equal(*cluster);
  }
}

TEST_CASE("damaged databases are kept, and replaced from the other nodes, or from the log alone") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster,
                {"CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1), (2), (3)"}));
  for (const std::size_t damaged : {3, 1}) {
    cluster->stop();
    for (std::size_t i = 0; i < damaged; ++i) cut_short(config.nodes[i].database);
    cluster = open_cluster(config);
    wait_until_caught_up(*cluster);
    CHECK(*read_integer(*cluster, "SELECT count(*) FROM t", ReadConsistency::local, "n1") == 3);
    require_equal(*cluster);
  }
  CHECK(fs::exists(config.nodes[0].database + ".damaged"));
  CHECK(fs::exists(config.nodes[0].database + ".damaged-2"));
}

TEST_CASE("a damaged database stays where it is if no other node has a copy") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory, 1);
  REQUIRE(write(*open_cluster(config), {"CREATE TABLE t (id INTEGER PRIMARY KEY)"}));
  cut_short(config.nodes[0].database);
  const std::uintmax_t size = fs::file_size(config.nodes[0].database);
  const auto refused = EmbeddedCluster::open(config);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().message.contains("cannot use the database " + config.nodes[0].database));
  CHECK(fs::file_size(config.nodes[0].database) == size);
}

TEST_CASE(
    "a node whose database is damaged while a snapshot waits to take its place stays itself") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster,
                {"CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1), (2), (3)"}));
  wait_until_caught_up(*cluster);
  cluster->stop();
  REQUIRE(open_engine("sqlite", {.uri = config.nodes[0].database})
              .value()
              ->snapshot(config.nodes[2].log + ".snapshot"));
  cut_short(config.nodes[2].database);
  for (int i = 0; i < 2; ++i) {
    cluster = open_cluster(config);
    wait_until_caught_up(*cluster);
    require_equal(*cluster);
    cluster->stop();
  }
}

TEST_CASE("a node whose log is damaged keeps it aside, and is rebuilt from the others") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster,
                {"CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1), (2), (3)"}));
  REQUIRE(write(*cluster, {"INSERT INTO t VALUES (4)"}));
  cluster->stop();
  damage_log(config.nodes[1]);
  cluster = open_cluster(config);
  REQUIRE(write(*cluster, {"INSERT INTO t VALUES (5)"}));
  CHECK(fs::exists(config.nodes[1].log + ".damaged"));
  wait_until_caught_up(*cluster);
  CHECK(*read_integer(*cluster, "SELECT count(*) FROM t", ReadConsistency::local, "n2") == 5);
  require_equal(*cluster);
}

// Damages the last frame, as a power cut can do even after a sync.
void lose_last_frame(const NodeConfig& node, bool with_seal) {
  const fs::path path = fs::path(node.log) / "0000000000000000.segment";
  std::ifstream in(path, std::ios::binary);
  std::string bytes{std::istreambuf_iterator<char>(in), {}};
  const std::size_t seal = bytes.rfind("QLog");
  const std::size_t frame = bytes.rfind("QLog", seal - 1);
  REQUIRE(frame != std::string::npos);
  bytes[frame + 40] = static_cast<char>(~bytes[frame + 40]);
  if (with_seal) bytes.replace(seal, std::string::npos, bytes.size() - seal, '\0');
  std::ofstream(path, std::ios::binary) << bytes;
}

TEST_CASE("a node that has lost the end of its log does not vote before it has caught up") {
  bool with_seal = false;
  SUBCASE("as the log shows") {}
  SUBCASE("as only the database shows") {
    with_seal = true;
  }
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster, {"CREATE TABLE t (id INTEGER PRIMARY KEY)"}));
  wait_until_caught_up(*cluster);
  cluster->stop_node("n3");
  const auto last = write(*cluster, {"INSERT INTO t VALUES (1)"});
  REQUIRE(last);
  REQUIRE(*read_integer(*cluster, "SELECT count(*) FROM t", ReadConsistency::local, "n2",
                        last->index) == 1);
  cluster->stop();
  lose_last_frame(config.nodes[1], with_seal);

  // n2 and n3 would be a majority, but neither has the row in its log.
  const NodeConfig& first = config.nodes[0];
  const std::string away = ".away";
  fs::rename(first.log, first.log + away);
  const auto refused = EmbeddedCluster::open(config);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().message.find("too few to continue") != std::string::npos);

  fs::remove_all(first.log);
  fs::rename(first.log + away, first.log);
  cluster = open_cluster(config);
  wait_until_caught_up(*cluster);
  CHECK(*read_integer(*cluster, "SELECT count(*) FROM t", ReadConsistency::local, "n2") == 1);
  require_equal(*cluster);
  CHECK(fs::exists(config.nodes[1].log + ".damaged"));
}

TEST_CASE("of two nodes one may lose its files: the other goes on alone until it is back") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory, 2);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster, {"CREATE TABLE t (id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1)"}));
  cluster->stop();
  remove_node_files(config.nodes[0]);
  cluster = open_cluster(config);
  wait_until_caught_up(*cluster);
  REQUIRE(write(*cluster, {"INSERT INTO t VALUES (2)"}));
  CHECK(*read_integer(*cluster, "SELECT count(*) FROM t", ReadConsistency::linearizable) == 2);
  require_equal(*cluster);
}

TEST_CASE("a further node joins a cluster that is there, however much has happened") {
  const TemporaryDirectory directory;
  ClusterConfig config = config_in(directory, 3);
  // Makes nodes compact their logs, so that the log alone is not enough.
  config.limits.flush_entries = 10;
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster, {"CREATE TABLE t (id INTEGER PRIMARY KEY)"}));
  for (int i = 0; i < 50; ++i)
    REQUIRE(write(*cluster, {"INSERT INTO t VALUES (" + std::to_string(i) + ")"}));
  cluster->stop();
  ClusterConfig larger = config_in(directory, 4);
  larger.limits = config.limits;
  cluster = open_cluster(larger);
  wait_until_caught_up(*cluster);
  CHECK(*read_integer(*cluster, "SELECT count(*) FROM t", ReadConsistency::local, "n4") == 50);
  require_equal(*cluster);
}

TEST_CASE("a beginning that was interrupted is begun again") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  run_sql(config.nodes[0].database,
          "CREATE TABLE old (id INTEGER PRIMARY KEY); INSERT INTO old VALUES (1)");
  {
    auto engine = open_engine("sqlite", {.uri = config.nodes[0].database});
    REQUIRE(engine);
    REQUIRE((*engine)->write_meta({.cluster_id = "half", .node_id = "n1", .role = "master"}));
  }
  std::ofstream(config.nodes[0].database + ".beginning").close();
  auto cluster = open_cluster(config);
  CHECK(cluster->config().cluster_id == "half");
  CHECK_FALSE(fs::exists(config.nodes[0].database + ".beginning"));
  CHECK(*read_integer(*cluster, "SELECT count(*) FROM old", ReadConsistency::local, "n3") == 1);
  require_equal(*cluster);
}

TEST_CASE(
    "nodes that never began are not taken for a new cluster when the others' files are gone") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  {
    auto engine = open_engine("sqlite", {.uri = config.nodes[1].database});
    REQUIRE(engine);
    REQUIRE((*engine)->write_meta({.cluster_id = "rest", .node_id = "n2", .role = "backup"}));
  }
  const auto refused = EmbeddedCluster::open(config);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().message.find("none of the nodes has its log") != std::string::npos);
}

TEST_CASE("with too few intact nodes nothing is rebuilt: acknowledged writes might be missing") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  REQUIRE(write(*cluster, {"CREATE TABLE t (id INTEGER PRIMARY KEY)"}));
  cluster->stop();
  remove_node_files(config.nodes[0]);
  remove_node_files(config.nodes[2]);
  const auto refused = EmbeddedCluster::open(config);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().message.find("too few to continue") != std::string::npos);
}

TEST_CASE("a second process is kept away from the files") {
  const TemporaryDirectory directory;
  const ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  const auto second = EmbeddedCluster::open(config);
  REQUIRE_FALSE(second);
  CHECK(second.error().message.find("another process") != std::string::npos);
  REQUIRE(write(*cluster, {"CREATE TABLE t (id INTEGER PRIMARY KEY)"}));
}

TEST_CASE("the mode of an existing cluster is its own, whatever a restart says") {
  const TemporaryDirectory directory;
  ClusterConfig config = config_in(directory);
  auto cluster = open_cluster(config);
  REQUIRE(set_mode(*cluster, ConsistencyMode::dual_write));
  cluster->stop();
  config.mode = ConsistencyMode::quorum;
  cluster = open_cluster(config);
  CHECK(cluster->coordinator().known_status().mode == ConsistencyMode::dual_write);
}

}  // namespace
}  // namespace quorate
