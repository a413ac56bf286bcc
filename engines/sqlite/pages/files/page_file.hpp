// A connection that reads and writes the pages of a database through sqlite_dbpage. It never parses
// the schema, so nothing in the database can make it fail or slow it down.
//
// Threads: one at a time. Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/pages/files/appended_pages.hpp"
#include "engines/sqlite/pages/layout/checksums.hpp"

namespace quorate::pages {

class PageFile {
 public:
  enum class Access : std::uint8_t { read, write };

  // The file must exist. To write, it is switched to WAL mode.
  PageFile(const std::filesystem::path& file, Access access);

  SQLite::Database& database() { return database_; }
  bool is_in_transaction() const;

  // Reads a page as it is in the file. Begins a read transaction unless one of either kind is open.
  void read(PageNumber page, std::string& bytes);
  // Reads all pages, as all nodes have them.
  Checksums compute_checksums(const PageLayout& layout);

  void begin_writing();
  // Announces that the transaction takes the database from this layout to `last` pages, and writes
  // the new ones in ascending order. They may then bypass the WAL. No effect after a write.
  void expect_growth(const PageLayout& before, PageNumber last);
  void write(PageNumber page, std::string_view bytes);
  // Must be the transaction's last write: a statement after it would notice a new schema, and would
  // cancel the truncation.
  void write_first_page(std::string_view bytes, std::optional<PageNumber> truncate_to);
  // Ends a transaction of either kind.
  void commit();
  void rollback() noexcept;
  // Ends a read transaction.
  void end_reading() noexcept;

  // Must be called after the schema cookie has changed.
  void skip_new_schema();

 private:
  struct Statements {
    RawStatement begin_read;
    RawStatement begin_write;
    RawStatement commit;
    RawStatement read;
    RawStatement write;
    RawStatement truncate;
  };

  SQLite::Database database_;
  std::optional<Statements> statements_;
  std::string frames_;
  // In this transaction.
  bool has_written_ = false;
  std::unique_ptr<AppendedPages> appended_;
};

}  // namespace quorate::pages
