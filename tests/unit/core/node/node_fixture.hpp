// Everything that a DbNode needs in a test that drives it by hand.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/node/db_node.hpp"
#include "core/storage/snapshot_files.hpp"
#include "engines/memory/memory_engine.hpp"
#include "tests/sim/memory_databases.hpp"
#include "tests/unit/core/node/manual_executor.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace quorate {

// Accepts every message, but delivers none.
class SentMessages final : public Transport {
 public:
  void send(Message message) override { messages.push_back(std::move(message)); }
  bool is_reachable(const NodeId&) const override { return true; }
  std::vector<Message> messages;
};

// Ignores all events, except for the reason why the node went down.
class NullObserver final : public NodeObserver {
 public:
  void on_returned(std::vector<Submission>) override {}
  void on_down(const NodeId&, NodeState, Error why) override { down = std::move(why); }
  void on_member_call(MemberCall, std::int64_t,
                      std::move_only_function<void(Result<CallResponse>)>) override {}
  void on_reply(CallReply) override {}
  void on_unreachable(const NodeId&) override {}
  std::optional<Error> down;
};

struct NodeFixture {
  DbNode::Options options(const NodeId& id, std::unique_ptr<LogStore> log,
                          std::unique_ptr<ReplicatedEngine> engine) {
    return {.node = {.id = id, .database = {}, .log = {}},
            .limits = {},
            .timing = {},
            .engine_name = "memory",
            .engine = std::move(engine),
            .log = std::move(log),
            .snapshots = open_snapshot_files(directory.path / id),
            .databases = store_of(id),
            .consensus = executor,
            .writer = executor,
            .readers = executor,
            .lanes = executor,
            .lane_timers = executor,
            .transport = transport,
            .observer = observer};
  }

  std::shared_ptr<DatabaseStore> store_of(const NodeId& id) {
    const std::filesystem::path path = directory.path / (id + ".databases");
    std::filesystem::create_directories(path);
    return std::make_shared<sim::MemoryDatabaseStore>(databases[id], system_disk(), path);
  }

  TemporaryDirectory directory;
  // Besides `main`, by node.
  std::map<NodeId, sim::MemoryDatabases> databases;
  ManualExecutor executor;
  SentMessages transport;
  NullObserver observer;
};

}  // namespace quorate
