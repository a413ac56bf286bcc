// Simulates the disk of a memory engine: it outlives the engine as a disk outlives a process, and a
// crash can lose what was not flushed. For tests and the simulator.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string_view>

#include "core/data/transaction_time.hpp"
#include "engines/memory/content.hpp"

namespace quorate {

// Thread-safe, except for the test switches, which may only be set while no engine uses the disk.
class MemoryDisk {
 public:
  using Version = std::shared_ptr<const MemoryContent>;

  MemoryDisk();

  // Returns the last committed content.
  Version current() const;
  // Adds a committed version, which is not durable yet. Beyond kMaxUnflushed versions, the oldest
  // becomes durable by itself, just as a real disk eventually writes back.
  void commit(Version version);
  // Replaces all versions, durably.
  void replace(Version version);
  // Makes the current version durable.
  void flush();

  // Simulates a power failure: drops the newest `lose` commits, but none that are durable. Any
  // engine on the disk must be destroyed before the crash, and a new one opened after it.
  void crash(std::uint64_t lose);
  // The same, but each part loses its own number of commits (memory_parts.hpp).
  void crash(std::uint64_t copy, std::uint64_t state, std::uint64_t checksums);
  std::uint64_t unflushed() const;

  // Test switches. The hook is called before "prepare", "changes", "commit", "flush", "write_meta",
  // "snapshot" and "restore". If it returns an error, the operation fails with it.
  std::function<std::optional<Error>(std::string_view operation)> fault;
  // The engine stores a wrong value in the next inserted row that it applies, then clears the
  // switch.
  bool corrupt_next_batch = false;
  // Longer steps of the leader's clock count as this much elapsed time.
  std::int64_t most_clock_step_us = kMaxClockStepUs;

 private:
  static constexpr std::size_t kMaxUnflushed = 4096;

  mutable std::mutex mutex_;
  // Guarded by mutex_. The first version is durable, the last is current; never empty.
  std::deque<Version> versions_;
};

}  // namespace quorate
