// A node's log in the simulator: the real one, on a simulated disk, next to a record of what it
// should contain. A write can be slow, or fail with all, some or none of it on the disk.
// Whenever a follower has accepted entries, something else fills the disk before they are written.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "core/storage/file_log_store.hpp"
#include "tests/sim/sim_disk.hpp"

namespace quorate::sim {

// What the log should contain. Outlives the node.
struct ExpectedLog {
  Instance instance = 0;
  HardState hard_state;
  Position base;
  // As of `base`.
  Membership membership;
  // Starts at index base.index + 1.
  std::vector<Entry> entries;
  // False if the last write failed, so that it may or may not be in the log.
  bool is_certain = true;

  enum class Fault { none, fail_to_sync, fail_after_sync };
  Fault next_write = Fault::none;
  // The disk has no room for entries.
  bool is_full = false;
  // Called for every write. May simulate a slow disk.
  std::function<void()> on_write = [] {};

  Index last_index() const { return base.index + entries.size(); }
  const Entry& at(Index index) const { return entries.at(index - base.index - 1); }
  bool holds(Index index) const { return index > base.index && index <= last_index(); }
  void apply(const LogWrite& change);
};

class SimLogStore final : public LogStore {
 public:
  // Opens the log, or creates it. Returns null if it has lost its end. Additional error: internal
  // if it has forgotten something durable.
  static Result<std::unique_ptr<SimLogStore>> open(SimDisk& disk, ExpectedLog& expected,
                                                   std::optional<Rule> broken);

  // Makes a new log that of a member.
  Result<void> begin(const NodeId& node, const Membership& membership);

  Result<StoredLog> load() override { return log_->load(); }
  Result<void> write(const LogWrite& change) override;
  Result<void> allocate(std::size_t bytes, std::size_t unapplied_bytes) override;
  Result<std::vector<Entry>> read(Index first, Index last, std::size_t max_bytes) override {
    return log_->read(first, last, max_bytes);
  }
  Result<void> compact(Position base, const Membership& membership) override;
  Result<void> install(Position base, const Membership& membership) override;
  std::uint64_t bytes() override { return log_->bytes(); }

 private:
  SimLogStore(SimDisk& disk, ExpectedLog& expected, std::unique_ptr<FileLogStore> log)
      : disk_(disk), expected_(expected), log_(std::move(log)) {}
  Result<void> compare();

  SimDisk& disk_;
  ExpectedLog& expected_;
  std::unique_ptr<FileLogStore> log_;
  // How many bytes of entries the next write has been promised room for.
  std::size_t allocated_ = 0;
};

// Damages the frame that was written last.
void spoil_last_frame(SimDisk& disk, Random& random);

}  // namespace quorate::sim
