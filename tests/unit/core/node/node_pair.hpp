// A cluster of the leader a and the follower b, whose tasks and messages move only when a test
// moves them.
#pragma once

#include <doctest/doctest.h>

#include <array>
#include <deque>

#include "tests/unit/core/node/node_fixture.hpp"
#include "tests/unit/core/storage/log_on_disk.hpp"

namespace quorate {

class NodePair : public NodeFixture {
 public:
  using Answer = std::optional<Result<WriteReceipt>>;

  explicit NodePair(std::optional<Rule> broken = {}, const CoreLimits& limits = {})
      : limits_(limits) {
    std::array logs{*FileLogStore::open(directory.path / "a.log"),
                    *FileLogStore::open(directory.path / "b.log")};
    Membership membership;
    membership.put({.id = "a", .instance = logs[0]->load()->instance});
    membership.put({.id = "b", .instance = logs[1]->load()->instance});
    for (auto& log : logs) REQUIRE(log->install({}, membership));
    a = open("a", std::move(logs[0]), content, membership, broken);
    b = open("b", std::move(logs[1]), std::make_shared<MemoryDisk>(), membership, broken);
    a->campaign();
    settle();
    REQUIRE(a->leads());
    const Answer& created = submit("CREATE TABLE t (id INTEGER PRIMARY KEY)");
    settle();
    REQUIRE(is_applied(created));
  }

  static bool is_applied(const Answer& answer) { return answer && *answer; }

  // The answer is set while tasks run.
  const Answer& submit(std::string sql, std::optional<IdempotencyKey> key = {}) {
    Answer& answer = answers_.emplace_back();
    Transaction transaction{.id = std::to_string(answers_.size()), .statements = {}};
    transaction.statements.push_back({.sql = std::move(sql)});
    transaction.key = std::move(key);
    a->submit({.transaction = std::move(transaction),
               .deadline_us = executor.time_us + 60'000'000,
               .done = [&answer](Result<WriteReceipt> given) { answer = std::move(given); },
               .database = database});
    return answer;
  }
  const Answer& insert(int id, std::optional<IdempotencyKey> key = {}) {
    return submit("INSERT INTO t (id) VALUES (" + std::to_string(id) + ")", std::move(key));
  }

  // Lets enough time pass for the next batch to follow one in flight.
  void wait(std::int64_t us = 10'000) {
    lanes.time_us = consensus.time_us = executor.time_us += us;
  }
  // A new leader waits for a while for the former holder of the write lock.
  void pass_first_moments() {
    for (int i = 0; i < 30; ++i) {
      wait();
      settle();
    }
  }
  // Runs all tasks, but delivers no message.
  void work() {
    while ((!is_writer_busy && executor.run_one()) || consensus.run_one() || lanes.run_one()) {
    }
  }
  // Also delivers messages, until there are no more. b never hears that it should take over.
  void settle() {
    for (work(); !transport.messages.empty(); work()) deliver();
  }
  void deliver() {
    for (Message& message : std::exchange(transport.messages, {})) {
      const auto* raft = std::get_if<RaftBody>(&message.body);
      if (raft != nullptr && std::holds_alternative<TimeoutNow>(*raft)) continue;
      DbNode& receiver = message.to == "a" ? *a : *b;
      receiver.receive(std::move(message));
    }
  }
  // Number of entries in a's log that it has not applied.
  Index undecided() const { return a->consensus_view().last_index - a->applied_index(); }
  std::size_t rows() const { return content->current()->tables.find("t")->rows.size(); }

 private:
  std::unique_ptr<DbNode> open(const NodeId& id, std::unique_ptr<LogStore> log,
                               std::shared_ptr<MemoryDisk> disk, const Membership& membership,
                               std::optional<Rule> broken) {
    auto engine = std::make_unique<MemoryEngine>(std::move(disk));
    if (id == "a") draft = engine.get();
    REQUIRE(engine->write_meta(
        {.cluster_id = "test", .node_id = id, .role = "backup", .membership = membership}));
    auto node = DbNode::open({.node = {.id = id, .database = {}, .log = {}},
                              .limits = limits_,
                              .timing = {.gather = {}},
                              .engine_name = "memory",
                              .engine = std::move(engine),
                              .log = std::move(log),
                              .snapshots = open_snapshot_files(directory.path / id),
                              .databases = store_of(id),
                              .consensus = consensus,
                              .writer = executor,
                              .readers = executor,
                              .lanes = lanes,
                              .lane_timers = lanes,
                              .transport = transport,
                              .observer = observer,
                              .broken = broken});
    REQUIRE(node);
    (*node)->start();
    return std::move(*node);
  }

  CoreLimits limits_;
  std::deque<Answer> answers_;

 public:
  ManualExecutor consensus;
  ManualExecutor lanes;
  // While this is set, `executor` runs nothing.
  bool is_writer_busy = false;
  // Where submit() writes.
  DatabaseId database = kMainDatabase;
  // a's database.
  std::shared_ptr<MemoryDisk> content = std::make_shared<MemoryDisk>();
  EngineDraft* draft = nullptr;
  std::unique_ptr<DbNode> a;
  std::unique_ptr<DbNode> b;
};

}  // namespace quorate
