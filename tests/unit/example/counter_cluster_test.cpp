// Runs the engine of docs/internals/engines.md in a cluster of three nodes.
#include <doctest/doctest.h>

#include <deque>
#include <map>

#include "core/storage/file_log_store.hpp"
#include "tests/unit/core/node/node_fixture.hpp"
#include "tests/unit/example/counter_engine.hpp"

namespace quorate::example {
namespace {

class CounterCluster : public NodeFixture {
 public:
  CounterCluster() {
    Membership membership;
    std::map<NodeId, std::unique_ptr<FileLogStore>> logs;
    for (const char* id : {"a", "b", "c"}) {
      logs[id] = FileLogStore::open(directory.path / (std::string(id) + ".log")).value();
      membership.put({.id = id, .instance = logs[id]->load()->instance});
    }
    for (auto& [id, log] : logs) {
      REQUIRE(log->install({}, membership));
      REQUIRE(open_engine(id)->write_meta(
          {.cluster_id = "test", .node_id = id, .role = "backup", .membership = membership}));
      start(id, std::move(log));
    }
    nodes["a"]->campaign();
    settle();
    REQUIRE(nodes["a"]->leads());
  }

  // The response is set in settle().
  const std::optional<Result<WriteReceipt>>& increment(const std::string& name,
                                                       std::optional<IdempotencyKey> key = {}) {
    auto& response = responses_.emplace_back();
    Transaction transaction{.id = std::to_string(responses_.size()), .key = std::move(key)};
    transaction.statements.push_back({.sql = "INCREMENT ?", .parameters = {.positional = {name}}});
    nodes["a"]->submit(
        {.transaction = std::move(transaction),
         .deadline_us = executor.time_us + kPatienceUs,
         .done = [&response](Result<WriteReceipt> given) { response = std::move(given); }});
    return response;
  }

  std::vector<Row> rows_on(const NodeId& id) {
    std::optional<Result<QueryResponse>> response;
    nodes[id]->reads().query(kMainDatabase, {.sql = "SELECT * FROM counters"},
                             nodes["a"]->applied_index(), executor.time_us + kPatienceUs,
                             [&](Result<QueryResponse> given) { response = std::move(given); });
    settle();
    REQUIRE((response && *response));
    return (*response)->result.rows;
  }

  VerifyReport compare_replicas() {
    std::optional<Result<CallResponse>> response;
    nodes["a"]->serve({.timeout_us = kPatienceUs, .body = VerifyCall{}},
                      [&](Result<CallResponse> given) { response = std::move(given); });
    settle();
    REQUIRE((response && *response));
    return std::get<VerifyReport>(**response);
  }

  // Runs tasks and delivers messages for the time of a few heartbeats.
  void settle() {
    for (int beat = 0; beat < 5; ++beat) {
      executor.time_us += 50'000;
      for (executor.run_later(); !transport.messages.empty(); executor.run()) {
        for (Message& message : std::exchange(transport.messages, {})) {
          DbNode& receiver = *nodes.at(message.to);
          receiver.receive(std::move(message));
        }
      }
    }
  }

  std::map<NodeId, std::unique_ptr<DbNode>> nodes;

 private:
  static constexpr std::int64_t kPatienceUs = 60'000'000;

  std::unique_ptr<ReplicatedEngine> open_engine(const NodeId& id) {
    return open_counter_engine({.uri = directory.path / (id + ".counters")}).value();
  }
  void start(const NodeId& id, std::unique_ptr<FileLogStore> log) {
    DbNode::Options all = options(id, std::move(log), open_engine(id));
    all.engine_name = "counter";
    all.timing.gather = {};
    nodes[id] = DbNode::open(std::move(all)).value();
    nodes[id]->start();
  }

  std::deque<std::optional<Result<WriteReceipt>>> responses_;
};

Row counter_row(const char* name, std::int64_t count) {
  return {std::string(name), count};
}

TEST_CASE("an engine with only the required methods replicates to every node") {
  CounterCluster cluster;
  for (const char* name : {"x", "y", "x"}) cluster.increment(name);
  cluster.settle();
  const auto& last = cluster.increment("x");
  cluster.settle();
  REQUIRE((last && *last));
  const std::vector<Row> expected{counter_row("x", 3), counter_row("y", 1)};
  for (const char* id : {"a", "b", "c"}) CHECK((cluster.rows_on(id) == expected));

  const VerifyReport report = cluster.compare_replicas();
  CHECK(report.equal);
  REQUIRE(report.nodes.size() == 3);
  CHECK(report.nodes.back().content.tables.at("counters").rows == 2);
  CHECK_FALSE(cluster.observer.down.has_value());
}

TEST_CASE("an engine with only the required methods runs a transaction with a key once") {
  CounterCluster cluster;
  const IdempotencyKey key{.key = "once", .keep_us = 60'000'000};
  const auto& first = cluster.increment("x", key);
  cluster.settle();
  const auto& retry = cluster.increment("x", key);
  cluster.settle();
  REQUIRE((first && *first && retry && *retry));
  CHECK((*retry)->index == (*first)->index);
  CHECK((cluster.rows_on("c") == std::vector<Row>{counter_row("x", 1)}));
}

}  // namespace
}  // namespace quorate::example
