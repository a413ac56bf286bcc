// Notices when something other than its one writing connection changes a database file.
//
// Threads: that connection's. Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <filesystem>

#include "engines/sqlite/pages/files/write_ahead_log.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::pages {

class FileWatch {
 public:
  FileWatch(SQLite::Database& database, WriteAheadLog& log)
      : database_(database), log_(log), others_commits_(log.count_others_commits()) {}

  // Distrusts the file if it is older than its write-ahead log, as when the two were copied one
  // after the other while they were in use. `log_base` is the last entry that the file must have by
  // itself. Call this before anything writes. Returns false if the file is distrusted.
  bool check_file_is_current(std::uint64_t log_base);
  // Distrusts the file if a page is neither in it nor in its write-ahead log, as when it was copied
  // before pages were appended to it.
  void check_has_all_pages(const PageLayout& layout);

  // Error: quarantined, if another program has committed to the database.
  Result<void> check_unchanged();
  // Error: quarantined, if the file or its log has been moved, replaced or deleted.
  Result<void> check_in_place() const;
  // The same, but a file that was emptied counts as in place.
  bool is_in_place() const { return !has_moved() && !log_.is_deleted(); }
  // Unless it is in place, gives the file's path all that the connection sees, durably. Another
  // file at that path gets the suffix `.unused`. No connection may be in a transaction, and all
  // must be closed next. Errors: disk_full, io_error.
  Result<void> put_back();

 private:
  bool has_moved() const;
  Result<void> copy_open_file(const std::filesystem::path& target) const;

  SQLite::Database& database_;
  WriteAheadLog& log_;
  const std::uint32_t others_commits_;
  bool is_changed_ = false;
};

}  // namespace quorate::pages
