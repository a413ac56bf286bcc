#include "engines/sqlite/pages/files/file_watch.hpp"

#include <sqlite3.h>

#include <filesystem>

#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/pages/files/wal_index.hpp"
#include "engines/sqlite/pages/layout/own_row.hpp"

namespace quorate::pages {

bool FileWatch::check_file_is_current(std::uint64_t log_base) {
  if (log_base == 0) return true;
  try {
    SQLite::Database alone = open_without_log(database_.getFilename());
    const std::uint64_t there = load_position(alone).index;
    is_changed_ |= find_own_page(alone) != 0 && there < log_base;
  } catch (const SQLite::Exception&) {
    // A checkpoint may have been interrupted.
    return true;
  }
  return !is_changed_;
}

void FileWatch::check_has_all_pages(const PageLayout& layout) {
  const auto bytes = system_disk().size_of(database_.getFilename());
  if (!bytes || *bytes >= layout.file_bytes()) return;
  const auto in_file = static_cast<PageNumber>(*bytes / layout.page_bytes);
  const std::set<PageNumber> in_log = WalIndex(database_.getHandle()).pages_after(in_file);
  for (PageNumber page = in_file + 1; page <= layout.pages; ++page)
    is_changed_ |= page != layout.lock_page() && !in_log.contains(page);
}

Result<void> FileWatch::check_unchanged() {
  if (!is_changed_) is_changed_ = log_.count_others_commits() != others_commits_;
  if (!is_changed_) return {};
  return fail(ErrorCode::quarantined,
              "Another program has changed the database file, or put back an old one, so this "
              "node's content is not trusted any more. It must be restored from a snapshot.");
}

Result<void> FileWatch::check_in_place() const {
  int moved = 0;
  sqlite3_file_control(database_.getHandle(), "main", SQLITE_FCNTL_HAS_MOVED, &moved);
  std::error_code ignored;
  const bool is_emptied = std::filesystem::file_size(database_.getFilename(), ignored) == 0;
  if (moved == 0 && !is_emptied && !log_.is_deleted()) return {};
  return fail(ErrorCode::quarantined, "The file " + database_.getFilename() +
                                          " or its write-ahead log has been moved, replaced or "
                                          "deleted.");
}

}  // namespace quorate::pages
