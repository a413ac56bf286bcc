// Lets a real SQLite write through a LocalReplica, in one thread and without FUSE. A map of pages
// stands for the cluster, which refuses some commits. Other commits are accepted, and then fail
// before SQLite has published them.
//
// While a trial exists, all databases that are opened use it.
#pragma once

#include <sqlite3.h>

#include <cstdint>
#include <map>
#include <optional>
#include <random>
#include <string>

#include "clients/mount/local_replica.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace quorate::mount {

class ReplicaTrial {
 public:
  ReplicaTrial(std::mt19937& random, std::uint32_t page_bytes, int auto_vacuum);
  ~ReplicaTrial();
  ReplicaTrial(const ReplicaTrial&) = delete;
  ReplicaTrial& operator=(const ReplicaTrial&) = delete;

  std::filesystem::path path() const { return directory_.path / "trial.db"; }
  // Writes the cluster's pages as a helper would.
  void apply_cluster();
  // Whether a new connection, the replica's checksums and the cluster agree.
  bool is_level() const;

  // A negative control.
  bool keeps_refused_frames = false;
  bool has_unpublished_commit = false;
  // The first thing that must not happen.
  std::string violation;
  int commits = 0;
  int refusals = 0;
  int unpublished = 0;
  int stale_writers = 0;

 private:
  static int open(sqlite3_vfs* vfs, const char* name, sqlite3_file* file, int flags, int* granted);
  int write_wal(std::uint64_t at, std::string_view bytes);
  bool decide(const HeldCommit& commit);
  int result_of(const Result<void>& done);
  std::uint64_t cluster_digest() const;

  std::mt19937& random_;
  const TemporaryDirectory directory_;
  std::optional<LocalReplica> replica_;
  std::map<PageNumber, std::string> cluster_;
  bool is_helping_ = false;
  bool is_writer_refused_ = false;
  sqlite3_vfs* const system_ = sqlite3_vfs_find(nullptr);
  sqlite3_vfs vfs_ = *system_;
  const sqlite3_io_methods* system_methods_ = nullptr;
  sqlite3_io_methods database_methods_{};
  sqlite3_io_methods wal_methods_{};
};

}  // namespace quorate::mount
