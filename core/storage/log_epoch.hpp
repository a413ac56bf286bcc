// Stores the log of a participant that runs in one process at a time, on storage that several
// processes can reach.
//
// Locks alone do not ensure that there is only one: some file systems keep them to one host, or
// lose them when their server restarts. So each process that starts the participant begins an
// epoch, with its own directory and its own copy of the log. It first marks the previous epoch as
// over, and then copies. The previous process checks its mark after each write, before it tells any
// other node. So everything that it has said is in the copy, and what it writes later is neither
// heard nor read.
//
// This requires a file system where mkdir is atomic, and where opening a file shows what another
// host has written and closed: any local one, and NFS with its default mount options.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>

#include "core/consensus/log_store.hpp"

namespace quorate {

// Blocks for disk I/O.
class LogEpoch {
 public:
  // Ends every earlier epoch in `directory`, which is created if necessary. Errors: io_error,
  // disk_full, node_unavailable (another process has begun a later epoch in the meantime).
  static Result<LogEpoch> begin(const std::filesystem::path& directory);

  // The directory of the log. It does not exist if no earlier epoch had a log.
  std::filesystem::path log() const { return directory_ / "log"; }

  // Errors: node_unavailable (another process has begun a later epoch), io_error.
  Result<void> check() const;

 private:
  explicit LogEpoch(std::filesystem::path directory) : directory_(std::move(directory)) {}
  std::filesystem::path directory_;
};

// A log that belongs to the process that has begun the latest epoch.
class EpochLogStore final : public LogStore {
 public:
  EpochLogStore(std::unique_ptr<LogStore> log, LogEpoch epoch)
      : log_(std::move(log)), epoch_(std::move(epoch)) {}

  Result<StoredLog> load() override { return log_->load(); }
  Result<void> write(const LogWrite& change) override { return log_->write(change); }
  Result<void> allocate(std::size_t bytes, std::size_t unapplied_bytes) override {
    return log_->allocate(bytes, unapplied_bytes);
  }
  Result<std::vector<Entry>> read(Index first, Index last, std::size_t max_bytes) override {
    return log_->read(first, last, max_bytes);
  }
  Result<void> compact(Position base, const Membership& membership) override {
    return log_->compact(base, membership);
  }
  Result<void> install(Position base, const Membership& membership) override {
    return log_->install(base, membership);
  }
  std::uint64_t bytes() override { return log_->bytes(); }
  Result<void> check_owner() override { return epoch_.check(); }

 private:
  std::unique_ptr<LogStore> log_;
  LogEpoch epoch_;
};

}  // namespace quorate
