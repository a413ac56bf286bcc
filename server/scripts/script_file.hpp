// A long script on this process's disk. It runs only once it has arrived whole, so that a slow
// client keeps nobody from writing, and it can run again after a change of leader.
//
// Threads: any one at a time. Members block for one read or write.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "base/files/file.hpp"
#include "base/util/running_digest.hpp"

namespace quorate {

class ScriptFile {
 public:
  // The file has no name, so nothing is left if the process ends. Errors: io_error, disk_full.
  static Result<ScriptFile> create(const std::filesystem::path& directory);

  // Errors: io_error, disk_full (also if the nodes would run short of space).
  Result<void> append(std::string_view text);
  // Returns fewer bytes only at the end. Error: io_error.
  Result<std::string> read(std::uint64_t offset, std::size_t bytes) const;
  std::uint64_t size() const { return written_.size(); }
  Digest digest() const { return written_.digest(); }

 private:
  ScriptFile(File file, std::filesystem::path directory)
      : file_(std::move(file)), directory_(std::move(directory)) {}

  File file_;
  std::filesystem::path directory_;
  RunningDigest written_;
};

}  // namespace quorate
