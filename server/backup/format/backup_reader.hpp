// Reads the files of one timeline for a restore, and tells how far it is. Blocks; not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <utility>

#include "server/backup/format/manifest_content.hpp"

namespace quorate {

// Is told how many of how many files have been read.
using OnRead = std::function<void(std::uint64_t done, std::uint64_t total)>;

// What a restore has found unusable, even if older files could stand in.
struct RestoreLosses {
  std::set<DatabaseId> databases;
  // A manifest, or the file of the log that follows this index.
  bool has_log = false;
  Index log_end = 0;
};

class BackupReader {
 public:
  // Returns whether more entries are wanted.
  using TakeEntry = std::function<Result<bool>(const Entry&)>;

  BackupReader(BackupStore& store, const BackupCatalog& files, OnRead on_read = {})
      : store_(store), files_(files), on_read_(std::move(on_read)) {}

  const BackupCatalog& files() const { return files_; }
  RestoreLosses& losses() { return losses_; }
  // So many more files will be read.
  void expect(std::uint64_t count) { total_ += count; }
  // Error: shutting_down, once BackupStore::is_cancelled is set.
  Result<void> check_wanted() const;

  // The errors of these are those of read_file() and check_wanted().
  Result<std::string> read(const std::string& name);
  Result<ManifestContent> read(const BackupManifest& manifest);
  // Passes on the entries of these files that come after an index, in order and each once.
  Result<void> read(std::span<const BackupLog> logs, Index after, const TakeEntry& take);

 private:
  BackupStore& store_;
  const BackupCatalog& files_;
  const OnRead on_read_;
  RestoreLosses losses_;
  std::uint64_t done_ = 0;
  std::uint64_t total_ = 0;
};

}  // namespace quorate
