// What one log entry of a continuous backup has done to rows, as the body of POST /v1/undo/rows.
// Blocks, and tells the user what it does.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/util/error.hpp"
#include "server/cli/backup_source.hpp"

namespace quorate {

// A directory that only its owner can read, and that is removed with all that is in it.
class ScratchDirectory {
 public:
  // Error: io_error.
  static Result<std::unique_ptr<ScratchDirectory>> create(const std::filesystem::path& parent);
  explicit ScratchDirectory(std::filesystem::path path) : path_(std::move(path)) {}
  ~ScratchDirectory();
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;

  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

struct BackupDifference {
  // Below the scratch directory.
  std::filesystem::path file;
  // Tables that the entry has changed, and that the file leaves out.
  std::vector<std::string> left_out;
};

// BackupPlace::to names the entry, which must be of BackupPlace::database, or else of `main`.
// Without `tables`, all that it has changed are compared. Needs room for two copies of the
// database, and the difference.
Result<BackupDifference> write_backup_difference(const BackupPlace& place,
                                                 std::vector<std::string> tables,
                                                 const ScratchDirectory& scratch);

}  // namespace quorate
