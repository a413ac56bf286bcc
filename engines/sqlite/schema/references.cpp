#include "engines/sqlite/schema/references.hpp"

#include <SQLiteCpp/Statement.h>

#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"

namespace quorate {
namespace {

// The foreign keys of other tables that act when a row of the table ?1 is deleted: the table, its
// first column, and the condition under which its row `c` refers to the row `p`. SQLite compares
// without the parent's affinity, as the second term does. The first one lets it use the key.
// A definition has its parent's name as it is, unless that has a quote; this spares most PRAGMAs.
constexpr const char* kActingKeys = R"(
SELECT t.name, max(iif(k.seq = 0, k."from", NULL)),
       group_concat(format('p."%w" = c."%w" AND +p."%w" = c."%w"',
                           x.name, k."from", x.name, k."from"), ' AND ')
FROM main.sqlite_master t, pragma_foreign_key_list(t.name, 'main') k,
     pragma_table_xinfo(?1, 'main') x
WHERE t.type = 'table' AND t.name <> ?1 COLLATE NOCASE AND k."table" = ?1 COLLATE NOCASE
  AND (instr(lower(t.sql), lower(?1)) OR instr(?1, '"') OR instr(?1, '''') OR instr(?1, '`'))
  AND k.on_delete NOT IN ('NO ACTION', 'RESTRICT')
  AND iif(k."to" IS NULL, x.pk = k.seq + 1, x.name = k."to" COLLATE NOCASE)
GROUP BY t.name, k.id)";

}  // namespace

Result<void> check_droppable(SQLite::Database& database, const std::string& table) {
  SQLite::Statement references(database, kActingKeys);
  references.bind(1, table);
  while (references.executeStep()) {
    const std::string other = references.getColumn(0).getString();
    const std::string column = references.getColumn(1).getString();
    SQLite::Statement rows(database, "SELECT 1 FROM main." + quoted_name(other) + " c, main." +
                                         quoted_name(table) + " p WHERE " +
                                         references.getColumn(2).getString() + " LIMIT 1");
    if (!rows.executeStep()) continue;
    return fail(
        Error{.code = ErrorCode::constraint_failed,
              .message = "FOREIGN KEY constraint failed: dropping the table " + table +
                         " would delete or change rows of " + other +
                         ", which refer to it. To rebuild it, send \"foreign_keys\": "
                         "\"check_at_end\" with the transaction, or PRAGMA foreign_keys = OFF "
                         "before it.",
              .constraint = FailedConstraint{"foreign_key", other, {column}}});
  }
  return {};
}

}  // namespace quorate
