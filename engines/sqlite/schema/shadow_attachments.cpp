#include "engines/sqlite/schema/shadow_attachments.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include "base/util/ascii.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {
namespace {

// Returns "" if there is none. Tables named like PRAGMAs hide their functions, so none is used.
std::string find_attachment(SQLite::Database& database, const std::string& shadow,
                            const std::string& ending) {
  SQLite::Statement attached(database, R"(
SELECT type || ' ' || name
FROM (SELECT * FROM main.sqlite_master UNION ALL SELECT * FROM temp.sqlite_master)
WHERE type IN ('trigger', 'index') AND tbl_name = ?1 COLLATE NOCASE
  AND (sql IS NOT NULL OR lower(?2) IN ('_data', '_idx', '_config')))");
  attached.bind(1, shadow);
  attached.bind(2, ending);
  if (attached.executeStep()) return attached.getColumn(0).getString();
  // The ending of the name is the same in any quotes, and spares most tables the PRAGMA.
  SQLite::Statement suspects(database, R"(
SELECT name FROM main.sqlite_master
WHERE rootpage > 0 AND type = 'table' AND instr(lower(sql), lower(?1)))");
  suspects.bind(1, ending);
  while (suspects.executeStep()) {
    const std::string name = suspects.getColumn(0).getString();
    for (SQLite::Statement keys = pragma(database, "foreign_key_list", name); keys.executeStep();) {
      if (equal_ignoring_case(name, shadow) ||
          equal_ignoring_case(keys.getColumn("table").getString(), shadow))
        return "foreign key of " + name;
    }
  }
  return "";
}

}  // namespace

Result<void> check_nothing_attached(SQLite::Database& database, const std::string& shadow,
                                    const std::string& owner) {
  const std::string attached = find_attachment(database, shadow, shadow.substr(owner.size()));
  if (attached.empty()) return {};
  return fail(ErrorCode::forbidden_sql, "The " + attached + " is on " + shadow +
                                            ", which holds the content of " + owner +
                                            ". That can crash SQLite, so remove it.");
}

Result<void> check_full_text_writable(SQLite::Database& database, const std::string& table) {
  if (sqlite3_table_column_metadata(database.getHandle(), "main", (table + "_idx").c_str(), nullptr,
                                    nullptr, nullptr, nullptr, nullptr, nullptr) != SQLITE_OK ||
      !is_shadow_table(database.getHandle(), table + "_idx"))
    return {};
  for (const char* const ending : {"_data", "_idx", "_config"}) {
    if (auto free = check_nothing_attached(database, table + ending, table); !free) return free;
  }
  return {};
}

}  // namespace quorate
