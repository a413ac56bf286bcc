// A temporary copy of a SQLite file that has all of its transactions by itself: those that are
// still in its WAL are added, and the one in a hot journal is undone. The original is only read.
#pragma once

#include <filesystem>
#include <utility>

#include "base/util/error.hpp"

namespace quorate {

class ImportCopy {
 public:
  // It is in the directory that TMPDIR names, or else in /var/tmp. With `is_for_mount`, it is
  // marked as an application's. Errors: precondition_failed, if a program has the file open;
  // corrupt, io_error, disk_full.
  static Result<ImportCopy> of(const std::filesystem::path& file, bool is_for_mount);
  ImportCopy(ImportCopy&& other) noexcept : directory_(std::exchange(other.directory_, {})) {}
  ImportCopy& operator=(ImportCopy&&) = delete;
  ~ImportCopy();

  std::filesystem::path path() const { return directory_ / "import.db"; }

 private:
  explicit ImportCopy(std::filesystem::path directory) : directory_(std::move(directory)) {}

  std::filesystem::path directory_;
};

}  // namespace quorate
