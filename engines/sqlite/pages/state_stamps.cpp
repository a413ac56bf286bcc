#include "engines/sqlite/pages/state_stamps.hpp"

#include <SQLiteCpp/Column.h>

#include "engines/sqlite/connection/connection.hpp"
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
