// Lists what a data node is opened with.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/node/node.hpp"
#include "core/replica/replica_opening.hpp"
#include "core/storage/database_store.hpp"
#include "core/storage/replicated_engine.hpp"
#include "core/storage/snapshot_store.hpp"
#include "core/storage/space_reserve.hpp"

namespace quorate {

struct NodeOptions {
  NodeConfig node;
  CoreLimits limits;
  Timing timing;
  // As leader: lets dual_write continue without data nodes that are gone.
  bool dual_write_degrade = false;
  // Where this process serves clients.
  std::string api_url = {};
  // The content is not trusted and must be replaced, see NodeState::repairing.
  bool repair = false;
  // Another program may have changed the content since this node last had it.
  bool is_altered = false;
  std::string engine_name;
  // See ReplicatedEngine::version().
  std::string engine_version = {};
  // Its database must have metadata.
  std::unique_ptr<ReplicatedEngine> engine;
  std::unique_ptr<LogStore> log;
  std::unique_ptr<SnapshotStore> snapshots;
  // Without it, the node goes down with the lane of `main`.
  MainFiles main_files = {};
  // Null: free disk space is not checked.
  std::shared_ptr<SpaceReserve> space = {};
  // The files of the other databases.
  std::shared_ptr<DatabaseStore> databases;
  Executor& consensus;
  // Runs the lane of `main`.
  Executor& writer;
  Executor& readers;
  // Runs the writers of the other databases. Long tasks must not keep others waiting.
  Executor& lanes;
  // The control thread: runs their timers, and the node's own work. Its tasks do not block.
  Executor& lane_timers;
  Transport& transport;
  NodeObserver& observer;
  // Size of the changes that one log entry holds, approximately.
  std::size_t part_bytes = 4UL * 1024 * 1024;
  // Tests only.
  std::optional<Rule> broken = {};
  // Tests only. Stands for the CPU time of the writer thread.
  std::function<std::int64_t()> writer_cpu_us = {};
};

}  // namespace quorate
