#include "engines/sqlite/pages/state_stamps.hpp"

#include <SQLiteCpp/Column.h>

#include <memory>

#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/connection/sqlite_setup.hpp"
#include "engines/sqlite/pages/checked_vfs.hpp"
#include "engines/sqlite/pages/page_stamp.hpp"

namespace quorate {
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

// VACUUM writes every page, in one transaction.
void rewrite_with_stamps(const std::filesystem::path& file, CheckedVfs::Check check) {
  const CheckedVfs vfs(check);
  SQLite::Database state = open_own_database(file, true, vfs.name());
  use_write_ahead_log(state);
  int reserved = kStampBytes;
  sqlite3_file_control(state.getHandle(), "main", SQLITE_FCNTL_RESERVE_BYTES, &reserved);
  state.exec("VACUUM; DELETE FROM unstamped");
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
  rewrite_with_stamps(file, CheckedVfs::Check::mending_stamps);
}

}  // namespace quorate
