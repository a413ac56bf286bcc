// Appends the new pages of a large transaction to the database file itself, so that they are
// written once and need no checkpoint. SQLite ignores what a file has beyond the size of the last
// commit, and reads from the file each page that is not in the WAL. That is safe under three rules:
//
//   1. A page is appended only if neither the file nor the WAL has one with its number. So no
//      reader needs what was there, and no earlier frame hides it.
//   2. The checkpoint lock is held until the commit, because a checkpoint truncates the file.
//   3. The pages are durable before the commit is written.
//
// See https://sqlite.org/walformat.html.
//
// Threads: the connection's. Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>
#include <sqlite3.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::pages {

class AppendedPages {
 public:
  // For a write transaction that takes the database from this layout to `last` pages, and has
  // written nothing yet. Returns null if the pages should go through the WAL: they are few, a
  // checkpoint is running, or the disk is nearly full.
  static std::unique_ptr<AppendedPages> begin(SQLite::Database& database, const PageLayout& before,
                                              PageNumber last);
  // Must follow the transaction's end. Removes the pages unless finish() has succeeded.
  ~AppendedPages();
  AppendedPages(const AppendedPages&) = delete;
  AppendedPages& operator=(const AppendedPages&) = delete;

  // Must get each page of the transaction, ascending. Returns false if SQLite has to write it.
  bool take(PageNumber page, std::string_view bytes);
  // Makes the pages durable. Must precede the commit.
  void finish();

 private:
  AppendedPages(sqlite3* connection, const PageLayout& before, PageNumber last);
  void write_gathered();
  void sync();

  sqlite3* const connection_;
  sqlite3_file* const file_;
  const PageLayout before_;
  const PageNumber last_;
  const bool has_lock_;
  // The file's size before the first page.
  sqlite3_int64 former_bytes_ = 0;
  bool must_truncate_ = false;
  PageNumber next_ = 0;
  // The pages before next_ that are not written yet.
  std::string gathered_;
  std::uint64_t unsynced_bytes_ = 0;
};

}  // namespace quorate::pages
