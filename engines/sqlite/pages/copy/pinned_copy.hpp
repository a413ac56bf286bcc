// A node's pages and state as of one entry, for reading on any thread while the node goes on.
//
// Threads: one at a time. Everything here throws SQLite::Exception.
#pragma once

#include <filesystem>
#include <functional>
#include <mutex>
#include <string>

#include "engines/sqlite/pages/files/page_file.hpp"
#include "engines/sqlite/pages/layout/recent_pages.hpp"
#include "engines/sqlite/pages/state/state_database.hpp"

namespace quorate::pages {

// What a copy has committed. Only the copy's thread changes it, and holds the mutex from before it
// commits until this is true again.
struct CommittedCopy {
  const std::filesystem::path file;
  std::mutex mutex = {};
  OwnRow row = {};
  PageLayout layout = {};
  Checksums checksums = {};
  // The checksums and the state are as of the row's entry.
  bool is_level = false;
  // Readers change it too, under the mutex.
  RecentPages recent = {};
};

class PinnedCopy {
 public:
  // Fails with SQLITE_BUSY if the copy is not level.
  explicit PinnedCopy(CommittedCopy& copy);

  const OwnRow& row() const { return row_; }
  const PageLayout& layout() const { return layout_; }
  StateDatabase& state() { return state_; }

  // Passes on each page, as all nodes have it. Fails with SQLITE_CORRUPT at the first one that does
  // not match its checksum.
  void for_each_page(const std::function<void(std::string_view)>& take);

 private:
  bool has_row(const std::string& page) const;

  PageFile pages_;
  StateDatabase state_;
  OwnRow row_;
  PageLayout layout_;
  Checksums checksums_;
};

}  // namespace quorate::pages
