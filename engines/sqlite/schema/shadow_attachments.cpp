#include "engines/sqlite/schema/shadow_attachments.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {

Result<void> check_nothing_attached(SQLite::Database& database, const std::string& shadow,
                                    const std::string& owner) {
  // The ending of the name is the same in any quotes, and spares most tables the PRAGMA.
  SQLite::Statement attached(database, R"(
SELECT type || ' ' || name
FROM (SELECT * FROM main.sqlite_master UNION ALL SELECT * FROM temp.sqlite_master)
WHERE type IN ('trigger', 'index') AND tbl_name = ?1 COLLATE NOCASE
  AND (sql IS NOT NULL OR lower(?2) IN ('_data', '_idx', '_config'))
UNION ALL SELECT 'foreign key of ' || t.name
FROM main.sqlite_master t, pragma_foreign_key_list(t.name, 'main') k
WHERE t.rootpage > 0 AND t.type = 'table' AND instr(lower(t.sql), lower(?2))
  AND ?1 COLLATE NOCASE IN (t.name, k."table"))");
  attached.bind(1, shadow);
  attached.bind(2, shadow.substr(owner.size()));
  if (!attached.executeStep()) return {};
  return fail(ErrorCode::forbidden_sql, "The " + attached.getColumn(0).getString() + " is on " +
                                            shadow + ", which holds the content of " + owner +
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
