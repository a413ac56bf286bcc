// Where backups are kept: a directory, or a bucket of an S3-compatible service. Blocks.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"
#include "server/backup/stores/backup_key.hpp"

namespace quorate {

// In each timeline, the directory with the files of the databases besides `main`.
inline constexpr std::string_view kDatabasesDirectory = "databases/";

// Returns TIMELINE/databases/ if the name is in such a directory, and else an empty text.
std::string_view databases_directory_in(std::string_view name);

class BackupStore {
 public:
  virtual ~BackupStore() = default;

  // Any thread: once this is true, what is under way fails soon.
  std::atomic<bool> is_cancelled = false;
  // What the files of the backup are encrypted with; see write_file() and read_file().
  std::optional<BackupKey> key;

  // `where` is a path, or s3://BUCKET/PREFIX. The keys for S3, the region and the address of
  // another service than Amazon's come from the environment, under the names that Amazon's tools
  // use. `key_file` may be empty. Errors: malformed_request, io_error.
  static Result<std::unique_ptr<BackupStore>> open(const std::string& where,
                                                   const std::string& key_file);

  // Creates or replaces a file as a whole. Durable on return. Errors: io_error, disk_full.
  virtual Result<void> put(const std::string& name, std::string_view bytes) = 0;
  // Errors: io_error, not_found.
  virtual Result<std::string> get(const std::string& name) = 0;
  // Returns the names that begin with this prefix, in order. A kDatabasesDirectory has so many that
  // it is skipped, unless the prefix names it. Errors: io_error.
  virtual Result<std::vector<std::string>> list(const std::string& prefix) = 0;
  // No error if there is no such file. Errors: io_error.
  virtual Result<void> remove(const std::string& name) = 0;
};

}  // namespace quorate
