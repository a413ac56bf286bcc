#include "engines/sqlite/pages/checks/state_stamps.hpp"

#include <SQLiteCpp/Column.h>
#include <SQLiteCpp/Statement.h>

#include <memory>

#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/connection/sqlite_setup.hpp"
#include "engines/sqlite/pages/checks/checked_vfs.hpp"
#include "engines/sqlite/pages/layout/page_stamp.hpp"

namespace quorate::pages {
namespace {

// Every transaction of an earlier release updates the table `state`.
constexpr const char* kMarkUnstamped = R"(BEGIN;
CREATE TABLE IF NOT EXISTS unstamped (
  mark TEXT PRIMARY KEY         -- there is a row while pages may lack their checksums
) WITHOUT ROWID;
CREATE TRIGGER IF NOT EXISTS note_unstamped AFTER UPDATE ON state BEGIN
  INSERT OR IGNORE INTO unstamped VALUES ('written without checksums');
END;
INSERT OR IGNORE INTO unstamped VALUES ('written without checksums');
COMMIT)";
constexpr const char* kCountMarks =
    "SELECT count(*) FROM unstamped WHERE mark = 'written without checksums'";

// A view needs no page of its own.
constexpr const char* kMarkStampsFirst = R"(
CREATE VIEW IF NOT EXISTS stamps_first AS  -- no page was written before its checksum
  SELECT 1)";
constexpr const char* kCountStampsFirst =
    "SELECT count(*) FROM sqlite_schema WHERE name = 'stamps_first'";

// Releases before 1.0 could write the last page of a commit before its stamp. A kill between the
// two left one sound page with its former stamp, or with none.
bool lacks_last_stamp(const std::filesystem::path& file) {
  SQLite::Database state = open_own_database(file, false);
  if (state.execAndGet(kCountStampsFirst).getInt() != 0) return false;
  int wrong = 0;
  SQLite::Statement pages(state, "SELECT pgno, data FROM sqlite_dbpage");
  while (pages.executeStep()) {
    const PageNumber page = pages.getColumn(0).getUInt();
    const std::string bytes = pages.getColumn(1).getString();
    if (check_stamp(page, bytes)) continue;
    const bool is_blank = bytes.find_first_not_of('\0') == std::string::npos;
    if (++wrong > 1 || is_blank || !has_any_stamp(bytes)) return false;
  }
  return wrong == 1 && state.execAndGet("PRAGMA integrity_check(1)").getString() == "ok";
}

// VACUUM writes every page, in one transaction.
void rewrite_with_stamps(const std::filesystem::path& file, CheckedVfs::Check check) {
  const CheckedVfs vfs(check);
  SQLite::Database state = open_own_database(file, true, vfs.name());
  use_write_ahead_log(state);
  int reserved = kStampBytes;
  sqlite3_file_control(state.getHandle(), "main", SQLITE_FCNTL_RESERVE_BYTES, &reserved);
  state.exec("VACUUM; DELETE FROM unstamped");
  state.exec(kMarkStampsFirst);
}

}  // namespace

bool has_stamps(SQLite::Database& state) {
  if (state.tableExists("unstamped")) return state.execAndGet(kCountMarks).getInt() == 0;
  // A negative number only asks.
  int reserved = -1;
  sqlite3_file_control(state.getHandle(), "main", SQLITE_FCNTL_RESERVE_BYTES, &reserved);
  return reserved != 0;
}

void write_as_stamping(SQLite::Database& state) {
  sqlite3_db_config(state.getHandle(), SQLITE_DBCONFIG_ENABLE_TRIGGER, 0, nullptr);
}

std::string stamped_file_of(const std::function<void(SQLite::Database&)>& fill) {
  prepare_sqlite();
  SQLite::Database state(":memory:", SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX);
  int reserved = kStampBytes;
  sqlite3_file_control(state.getHandle(), "main", SQLITE_FCNTL_RESERVE_BYTES, &reserved);
  fill(state);
  state.exec(kMarkUnstamped);
  state.exec("DELETE FROM unstamped");
  state.exec(kMarkStampsFirst);
  sqlite3_int64 size = 0;
  const std::unique_ptr<unsigned char, void (*)(void*)> pages(
      sqlite3_serialize(state.getHandle(), "main", &size, 0), sqlite3_free);
  if (!pages) throw SQLite::Exception("out of memory", SQLITE_NOMEM);
  std::string bytes(reinterpret_cast<const char*>(pages.get()), static_cast<std::size_t>(size));
  clear_local_fields(bytes);
  const std::size_t page_bytes = layout_of(bytes, 0).page_bytes;
  for (std::size_t at = 0; at < bytes.size(); at += page_bytes)
    stamp_page(static_cast<PageNumber>(at / page_bytes + 1), std::span(&bytes[at], page_bytes));
  return bytes;
}

void add_stamps(const std::filesystem::path& file) {
  SQLite::Database state = open_own_database(file, true);
  use_write_ahead_log(state);
  state.exec(kMarkUnstamped);
  rewrite_with_stamps(file, CheckedVfs::Check::adding_stamps);
}

void mend_stamped_file(const std::filesystem::path& file) {
  try {
    rewrite_with_stamps(file, CheckedVfs::Check::mending_stamps);
  } catch (const SQLite::Exception& failure) {
    if (is_disk_failure(failure.getErrorCode()) || !lacks_last_stamp(file)) throw;
    rewrite_with_stamps(file, CheckedVfs::Check::adding_stamps);
  }
}

}  // namespace quorate::pages
