#include "engines/sqlite/pages/files/file_watch.hpp"

#include <sqlite3.h>

#include <filesystem>
#include <tuple>

#include "base/files/file.hpp"
#include "core/storage/unused_path.hpp"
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

bool FileWatch::has_moved() const {
  int moved = 0;
  sqlite3_file_control(database_.getHandle(), "main", SQLITE_FCNTL_HAS_MOVED, &moved);
  return moved != 0;
}

Result<void> FileWatch::check_in_place() const {
  std::error_code ignored;
  const bool is_emptied = std::filesystem::file_size(database_.getFilename(), ignored) == 0;
  if (is_in_place() && !is_emptied) return {};
  return fail(ErrorCode::quarantined, "The file " + database_.getFilename() +
                                          " or its write-ahead log has been moved, replaced or "
                                          "deleted.");
}

Result<void> FileWatch::copy_open_file(const std::filesystem::path& target) const {
  // Not the size of a page, which a CheckedVfs would check.
  constexpr int kChunkBytes = 1'000'000;
  sqlite3_file* file = nullptr;
  sqlite3_file_control(database_.getHandle(), "main", SQLITE_FCNTL_FILE_POINTER, &file);
  const auto unreadable = [this] {
    return fail(ErrorCode::io_error, "Cannot read " + database_.getFilename() + ".");
  };
  sqlite3_int64 size = 0;
  if (file->pMethods->xFileSize(file, &size) != SQLITE_OK) return unreadable();
  const auto copy = system_disk().open(target, Disk::Access::start_over);
  if (!copy) return fail(copy);
  keep_private(target);
  std::string bytes(kChunkBytes, '\0');
  for (sqlite3_int64 at = 0; at < size; at += kChunkBytes) {
    const int code = file->pMethods->xRead(file, bytes.data(), kChunkBytes, at);
    if (code != SQLITE_OK && code != SQLITE_IOERR_SHORT_READ) return unreadable();
    if (auto written = (*copy)->write(at, std::string_view(bytes).substr(0, size - at)); !written)
      return written;
  }
  return (*copy)->sync();
}

Result<void> FileWatch::put_back() {
  if (is_in_place()) return {};
  // A file that was only renamed is complete too after this.
  if (auto emptied = log_.empty(); !emptied) return emptied;
  const std::filesystem::path path = database_.getFilename();
  const auto set_aside = [](const std::filesystem::path& other) {
    if (!system_disk().size_of(other)) return Result<void>();
    return system_disk().rename(other, unused_path(other.string() + ".unused"));
  };
  if (log_.is_deleted()) {
    if (auto moved = set_aside(with_suffix(path, "-wal")); !moved) return moved;
  }
  if (!has_moved()) return {};
  const std::filesystem::path copy = with_suffix(path, ".rescued");
  Result<void> done = copy_open_file(copy);
  if (!done) std::ignore = system_disk().remove(copy);
  if (done) done = set_aside(path);
  if (done) done = system_disk().rename(copy, path);
  return done ? sync_directory(directory_of(path)) : done;
}

}  // namespace quorate::pages
