// Tests that a node's consensus continues while its writer thread works on the database.
#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <future>

#include "core/node/db_node.hpp"
#include "core/runtime/thread_executor.hpp"
#include "core/storage/file_log_store.hpp"
#include "core/storage/snapshot_files.hpp"
#include "core/wire/memory_transport.hpp"
#include "engines/memory/memory_engine.hpp"
#include "tests/sim/memory_databases.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kTimeout{20};

class NullObserver final : public NodeObserver {
 public:
  void on_returned(std::vector<Submission> submissions) override {
    for (Submission& each : submissions)
      each.done(fail(ErrorCode::no_leader, "returned", Outcome::not_applied));
  }
  void on_down(const NodeId&, NodeState, Error) override {}
  void on_member_call(MemberCall, std::int64_t,
                      std::move_only_function<void(Result<CallResponse>)>) override {}
  void on_reply(CallReply) override {}
  void on_unreachable(const NodeId&) override {}
};

TEST_CASE("the consensus never waits for the writer's work on the database") {
  const TemporaryDirectory directory;
  auto log = *FileLogStore::open(directory.path / "log");
  Membership membership;
  membership.put({.id = "a", .instance = log->load()->instance, .preferred = true});
  REQUIRE(log->install({}, membership));
  const auto disk = std::make_shared<MemoryDisk>();
  auto engine = std::make_unique<MemoryEngine>(disk);
  REQUIRE(engine->write_meta(
      {.cluster_id = "test", .node_id = "a", .role = "master", .membership = membership}));
  REQUIRE(engine->execute("CREATE TABLE t (id INTEGER PRIMARY KEY)"));

  CoreLimits limits;
  // Compacts the log after each entry, which involves the consensus.
  limits.flush_entries = 1;
  // One transaction per batch, so the next one follows in the same task.
  limits.batch_transactions = 1;
  ThreadExecutor consensus("a-raft");
  ThreadExecutor writer("a-writer");
  ThreadExecutor readers("a-reader");
  MemoryTransport transport;
  NullObserver observer;
  sim::MemoryDatabases databases;
  const auto store =
      std::make_shared<sim::MemoryDatabaseStore>(databases, system_disk(), directory.path);
  auto node = DbNode::open({.node = {.id = "a", .database = {}, .log = {}},
                            .limits = limits,
                            .timing = {},
                            .engine_name = "memory",
                            .engine = std::move(engine),
                            .log = std::move(log),
                            .snapshots = open_snapshot_files(directory.path / "a"),
                            .databases = store,
                            .consensus = consensus,
                            .writer = writer,
                            .readers = readers,
                            .lanes = readers,
                            .lane_timers = readers,
                            .transport = transport,
                            .observer = observer});
  REQUIRE(node.has_value());

  // The consensus must be able to run a task during every database operation.
  std::atomic<int> asked = 0;
  std::atomic<int> blocked = 0;
  disk->fault = [&](std::string_view) -> std::optional<Error> {
    const auto ran = std::make_shared<std::promise<void>>();
    consensus.post([ran] { ran->set_value(); });
    ++asked;
    if (ran->get_future().wait_for(kTimeout) != std::future_status::ready) ++blocked;
    return std::nullopt;
  };
  (*node)->start();
  const auto deadline = std::chrono::steady_clock::now() + kTimeout;
  while ((*node)->applied_index() == 0 && std::chrono::steady_clock::now() < deadline)
    std::this_thread::yield();
  REQUIRE((*node)->applied_index() != 0);
  std::vector<std::future<bool>> answers;
  for (int i = 1; i <= 5; ++i) {
    auto answer = std::make_shared<std::promise<bool>>();
    answers.push_back(answer->get_future());
    Transaction transaction{.id = std::to_string(i), .statements = {}};
    transaction.statements.push_back(
        {.sql = "INSERT INTO t (id) VALUES (" + std::to_string(i) + ")"});
    (*node)->submit({.transaction = std::move(transaction),
                     .deadline_us = writer.now_us() + to_us(std::chrono::microseconds(kTimeout)),
                     .done = [answer](Result<WriteReceipt> receipt) {
                       answer->set_value(receipt.has_value());
                     }});
  }
  for (auto& answer : answers) {
    REQUIRE(answer.wait_for(kTimeout) == std::future_status::ready);
    CHECK(answer.get());
  }
  (*node)->stop();
  // The writer stops first, because its requests to the other executors must be answered.
  writer.stop();
  consensus.stop();
  readers.stop();
  CHECK(asked > 10);
  CHECK(blocked == 0);
}

}  // namespace
}  // namespace quorate
