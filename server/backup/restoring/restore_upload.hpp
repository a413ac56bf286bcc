// Holds a database file that a client sends, until it has become a base and is in the log. The file
// is in a scratch directory beside the log of this process's first node, which may be a witness.
//
// Threads: any one thread at a time. All members block.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "base/files/disk.hpp"
#include "core/storage/database_policy.hpp"
#include "server/backup/restoring/upload_place.hpp"

namespace quorate {

class RestoreUpload {
 public:
  // A process may have one at a time in each slot. Errors: io_error, disk_full.
  static Result<std::shared_ptr<RestoreUpload>> begin(const UploadPlace& place,
                                                      std::size_t slot = 0);
  // Removes what a process has left that ended during a restore.
  static void remove_leftovers(const UploadPlace& place);

  RestoreUpload(const RestoreUpload&) = delete;
  RestoreUpload& operator=(const RestoreUpload&) = delete;
  // Removes the directory.
  ~RestoreUpload();

  // Errors: io_error, disk_full (also if the nodes would run short of space).
  Result<void> append(std::string_view bytes);
  // Number of bytes that were appended.
  std::uint64_t received() const { return received_; }

  // Instead of append(): returns a free path at which the caller creates the file.
  std::filesystem::path vacate();
  // The size of the file as it is now.
  std::uint64_t size() const;
  // Whether the file, or as much as has arrived, has a volume's mark.
  bool is_volume() const;

  // Turns the file into a base, see EngineFiles::accept() and EngineOptions::policy. Slow.
  // Errors: malformed_request (the file cannot be used), io_error, disk_full.
  Result<void> make_base(const DatabasePolicy& policy);
  // Returns up to `max_bytes` of the base; none at its end.
  Result<std::string> read(std::uint64_t offset, std::size_t max_bytes) const;

 private:
  RestoreUpload(const UploadPlace& place, std::size_t slot);
  std::filesystem::path path() const { return directory_ / "upload"; }

  const std::filesystem::path directory_;
  const std::string engine_name_;
  const std::string node_;
  std::unique_ptr<DiskFile> file_;
  std::uint64_t received_ = 0;
};

}  // namespace quorate
