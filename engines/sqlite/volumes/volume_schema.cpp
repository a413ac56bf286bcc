#include "engines/sqlite/volumes/volume_schema.hpp"

#include <SQLiteCpp/Database.h>

#include <algorithm>
#include <array>
#include <span>
#include <string>

#include "base/files/disk.hpp"
#include "core/volumes/volume_results.hpp"
#include "engines/sqlite/base/volume_mark.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::volume {
namespace {

constexpr std::size_t kApplicationIdField = 68;
// The file's user version. Any change of the texts below needs a new one.
constexpr int kVolumeSchemaVersion = 2;
// It lacks the last of the texts.
constexpr int kVersionWithoutEdits = 1;

// A block's bytes have a table of their own. So the keys stay dense, and SQLite overwrites a block
// in place, which leaves only the bytes that differ for the log.
constexpr auto kVolumeSchema = std::to_array<const char*>({
    "CREATE TABLE volume (id INTEGER PRIMARY KEY, version INT, horizon INT, last_inode INT, files "
    "INT, bytes INT, is_importing INT, epoch INT, owner BLOB, is_move_requested INT, last_commit "
    "INT) STRICT",
    "CREATE TABLE inodes (id INTEGER PRIMARY KEY, version INT, mode INT, uid INT, gid INT, size "
    "INT, accessed_ns INT, modified_ns INT, changed_ns INT, wal_commit_end INT, target BLOB, "
    "attributes BLOB) STRICT",
    "CREATE INDEX inodes_by_version ON inodes (version)",
    "CREATE TABLE names (directory INT, name BLOB, version INT, inode INT, PRIMARY KEY (directory, "
    "name)) STRICT, WITHOUT ROWID",
    "CREATE INDEX names_by_version ON names (version)",
    "CREATE TABLE blocks (inode INT, number INT, version INT, checksum INT, content INT, PRIMARY "
    "KEY (inode, number)) STRICT, WITHOUT ROWID",
    "CREATE INDEX blocks_by_version ON blocks (version)",
    "CREATE TABLE contents (id INTEGER PRIMARY KEY, bytes BLOB) STRICT",
    "CREATE TABLE cuts (version INTEGER PRIMARY KEY, inode INT, start INT, stop INT) STRICT",
    "CREATE INDEX cuts_by_place ON cuts (inode, start, stop)",
    "CREATE TABLE tombstones (version INTEGER PRIMARY KEY, change BLOB) STRICT",
    "CREATE TABLE edits (version INTEGER PRIMARY KEY, chain INT, changes BLOB) STRICT",
});

bool has_exact_schema(SQLite::Database& database, int version) {
  const auto expected =
      std::span(kVolumeSchema)
          .first(kVolumeSchema.size() - (version == kVersionWithoutEdits ? 1 : 0));
  SQLite::Statement definitions(database, "SELECT sql FROM main.sqlite_master");
  std::size_t count = 0;
  for (; definitions.executeStep(); ++count) {
    const std::string sql = definitions.getColumn(0).getString();
    if (std::ranges::find(expected, sql) == expected.end()) return false;
  }
  return count == expected.size();
}

}  // namespace

bool has_volume_mark(std::string_view first_page) {
  return first_page.size() >= format::kHeaderBytes &&
         format::field_at(first_page, kApplicationIdField) == kVolumeMark;
}

bool is_volume_file(const std::filesystem::path& file) {
  const auto opened = system_disk().open(file, Disk::Access::read);
  std::string header;
  return opened && (*opened)->read(0, format::kHeaderBytes, header) && has_volume_mark(header);
}

Result<void> check_complete_volume(const std::filesystem::path& file) try {
  SQLite::Database database(file.string(), SQLite::OPEN_READWRITE);
  if (auto known = check_volume_schema(database); !known) return known;
  if (database.execAndGet("SELECT is_importing FROM volume").getInt() == 0) return {};
  return fail(ErrorCode::precondition_failed, "The volume's import is not complete.");
} catch (const SQLite::Exception& error) {
  return fail(ErrorCode::io_error, std::string("The volume cannot be read: ") + error.what());
}

bool has_no_schema(SQLite::Database& database) {
  return database.execAndGet("SELECT count(*) FROM main.sqlite_master").getInt() == 0;
}

void create_volume_schema(SQLite::Database& database) {
  for (const char* sql : kVolumeSchema) database.exec(sql);
  database.exec("PRAGMA main.application_id = " + std::to_string(kVolumeMark));
  database.exec("PRAGMA main.user_version = " + std::to_string(kVolumeSchemaVersion));
}

void add_edits_table(SQLite::Database& database) {
  database.exec(kVolumeSchema.back());
  database.exec("PRAGMA main.user_version = " + std::to_string(kVolumeSchemaVersion));
}

Result<void> check_volume_schema(SQLite::Database& database) {
  if (database.execAndGet("PRAGMA main.application_id").getUInt() != kVolumeMark)
    return fail(not_a_volume("The database is not a volume."));
  const int version = database.execAndGet("PRAGMA main.user_version").getInt();
  if (version != kVolumeSchemaVersion && version != kVersionWithoutEdits) {
    return fail(not_a_volume("The volume has format " + std::to_string(version) +
                             ", which this release of Quorate does not know."));
  }
  if (has_exact_schema(database, version)) return {};
  return fail(not_a_volume("Another program has changed the schema of the volume."));
}

}  // namespace quorate::volume
