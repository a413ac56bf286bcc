#include "engines/sqlite/import/utf16_database.hpp"

#include <SQLiteCpp/Backup.h>
#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <set>
#include <string>
#include <utility>

#include "base/files/file.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/schema/schema.hpp"

namespace quorate {
namespace {

// An empty database file, for as long as this exists.
class ScratchDatabase {
 public:
  explicit ScratchDatabase(std::filesystem::path path) : path_(std::move(path)) {
    remove_database(path_);
    create_database(path_);
  }
  ~ScratchDatabase() { remove_database(path_); }
  ScratchDatabase(const ScratchDatabase&) = delete;
  ScratchDatabase& operator=(const ScratchDatabase&) = delete;

  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

void copy_table_rows(SQLite::Database& from, SQLite::Database& to, const std::string& table,
                     bool has_row_ids) {
  std::set<std::string> row_id_names{"_rowid_", "oid", "rowid"};
  std::string columns;
  std::string places;
  const auto add = [&](const std::string& column) {
    columns += (columns.empty() ? "" : ", ") + column;
    places += places.empty() ? "?" : ", ?";
  };
  for (SQLite::Statement info = pragma(from, "table_xinfo", table); info.executeStep();) {
    const std::string name = info.getColumn("name").getString();
    row_id_names.erase(to_lower(name));
    if (info.getColumn("hidden").getInt() == 0) add(quoted_name(name));
  }
  if (has_row_ids && !row_id_names.empty()) add(*row_id_names.begin());
  const std::string name = "main." + quoted_name(table);
  RawStatement rows(from.getHandle(), "SELECT " + columns + " FROM " + name);
  RawStatement insert(to.getHandle(),
                      "INSERT INTO " + name + " (" + columns + ") VALUES (" + places + ")");
  while (rows.step()) {
    for (int i = 0; i < sqlite3_column_count(rows.handle()); ++i)
      insert.bind(i + 1, rows.column(i));
    insert.run();
  }
}

// In the order of VACUUM: whatever has no pages comes last, and is only an entry in the schema.
void copy_content(SQLite::Database& from, SQLite::Database& to) {
  for (const std::string name : {"page_size", "auto_vacuum", "user_version", "application_id"})
    to.exec("PRAGMA " + name + " = " + from.execAndGet("PRAGMA " + name).getString());
  to.exec(
      "PRAGMA foreign_keys = OFF; PRAGMA ignore_check_constraints = ON; PRAGMA journal_mode = OFF;"
      "PRAGMA writable_schema = ON; BEGIN");
  SQLite::Statement objects(from,
                            "SELECT type, name, tbl_name, rootpage, sql FROM main.sqlite_schema "
                            "WHERE sql IS NOT NULL ORDER BY ifnull(rootpage, 0) = 0, "
                            "type = 'index', name = 'sqlite_sequence', rowid");
  while (objects.executeStep()) {
    const std::string name = objects.getColumn(1).getString();
    const std::string sql = objects.getColumn(4).getString();
    if (objects.getColumn(3).getInt64() == 0) {
      SQLite::Statement entry(to, "INSERT INTO main.sqlite_schema VALUES (?, ?, ?, 0, ?)");
      for (const int i : {0, 1, 2}) entry.bind(i + 1, objects.getColumn(i).getString());
      entry.bind(4, sql);
      entry.exec();
      continue;
    }
    if (name == "sqlite_sequence" && to.tableExists(name)) {
      to.exec("DELETE FROM sqlite_sequence");
    } else {
      // Only the first statement, as when SQLite reads a schema.
      SQLite::Statement(to, sql).exec();
    }
    if (objects.getColumn(0).getString() == "table")
      copy_table_rows(from, to, name, !options_of(sql).without_rowid);
  }
  to.exec("COMMIT");
}

}  // namespace

Result<void> convert_to_utf8(const std::filesystem::path& file) {
  Connection original(file, Connection::Access::inspect);
  if (original.database().execAndGet("PRAGMA encoding").getString() == "UTF-8") return {};
  if (auto sound = check_soundness(original.database()); !sound) return sound;
  const ScratchDatabase scratch(with_suffix(file, "-utf8"));
  Connection converted(scratch.path(), Connection::Access::inspect);
  copy_content(original.database(), converted.database());
  // The file stays the same one, which its owner may have open.
  SQLite::Backup(original.database(), converted.database()).executeStep();
  return {};
}

}  // namespace quorate
