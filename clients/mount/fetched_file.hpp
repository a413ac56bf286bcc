// A database in the cache that no application has open yet, so that pages go straight into it.
//
// Threads: one at a time. Calls block.
#pragma once

#include <filesystem>

#include "clients/mount/checked_file.hpp"
#include "clients/mount/page_client.hpp"
#include "clients/mount/page_fetch.hpp"

namespace quorate::mount {

class FetchedFile {
 public:
  // Keeps what an earlier mount has left in the file. refresh() must follow.
  static Result<FetchedFile> open(const PageClient& client, const std::filesystem::path& path);

  // Fetches the pages that differ, and logs how far it is if that takes long. Errors: those of
  // fetch_pages(), after which it must be opened again.
  Result<void> refresh(const PageClient& client);

  std::uint64_t epoch() const { return epoch_; }
  CheckedFile take() { return std::move(file_); }

 private:
  FetchedFile(CheckedFile file, std::uint64_t epoch) : file_(std::move(file)), epoch_(epoch) {}

  CheckedFile file_;
  std::uint64_t epoch_;
  bool is_whole_ = false;
};

}  // namespace quorate::mount
