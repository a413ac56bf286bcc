#include "engines/sqlite/write/application_indexes.hpp"

#include <string>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "engines/sqlite/schema/indexes.hpp"

namespace quorate {

Result<void> ApplicationIndexes::check(SQLite::Database& database, CompiledStatement& statement,
                                       std::string_view sql) {
  SqlLexer lexer(sql);
  const SqlToken verb = lexer.next_verb();
  if (verb.is("REINDEX")) {
    return fail(ErrorCode::forbidden_sql,
                "The indexes are those of an application's own SQLite. Run REINDEX on its mount.");
  }
  if (statement.only_reads()) return {};
  if (!permitted_) {
    Rights rights{.others = Access::write};
    for (std::string& table : tables_with_computed_indexes(database))
      rights.tables.emplace(std::move(table), Access::read);
    permitted_ = rights.tables.empty() ? SharedValue<Rights>() : SharedValue(std::move(rights));
  }
  if (!*permitted_ || statement.check_rights(*permitted_)) return {};
  const TableAccess& tables = (*permitted_)->tables;
  return fail(ErrorCode::forbidden_sql,
              "An application's own SQLite computes indexes of " + tables.begin()->first +
                  (tables.size() == 1 ? "" : " and other tables") +
                  ". Write to such tables, and change the schema, only through a mount.");
}

}  // namespace quorate
