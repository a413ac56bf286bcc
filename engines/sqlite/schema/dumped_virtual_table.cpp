#include "engines/sqlite/schema/dumped_virtual_table.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/schema/shadow_attachments.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {
namespace {

// Returns whether the next tokens are those of `expected`.
bool skip_tokens(SqlLexer& lexer, std::string_view expected) {
  SqlLexer wanted(expected);
  for (SqlToken token = wanted.next(); token; token = wanted.next()) {
    if (!lexer.next().is(token.text)) return false;
  }
  return true;
}

std::optional<std::string> next_text(SqlLexer& lexer, std::string_view then) {
  const SqlToken token = lexer.next();
  if (token.kind != SqlToken::Kind::text || !skip_tokens(lexer, then)) return std::nullopt;
  return unquoted(token.text);
}

Result<void> check_dumped_definition(Connection& connection, const DumpedVirtualTable& table) {
  SqlLexer lexer(table.definition);
  if (!skip_tokens(lexer, "CREATE VIRTUAL TABLE") || unquoted(lexer.next().text) != table.name ||
      !skip_tokens(lexer, "USING") || table.definition.contains('\0'))
    return fail(ErrorCode::forbidden_sql, "table sqlite_master may not be modified");
  const Authorizer::ClientScope scope(connection.authorizer());
  sqlite3_stmt* handle = nullptr;
  const char* rest = nullptr;
  const int code =
      sqlite3_prepare_v2(connection.handle(), table.definition.c_str(), -1, &handle, &rest);
  const OwnedStatement compiled(handle);
  if (const std::string& refusal = connection.authorizer().refusal(); !refusal.empty())
    return fail(ErrorCode::forbidden_sql, refusal);
  if (code != SQLITE_OK) return std::unexpected(last_error(connection.handle()));
  if (!is_blank(rest)) return fail(ErrorCode::sql_error, "A definition is one statement.");
  return {};
}

void insert_definition(SQLite::Database& database, const DumpedVirtualTable& table) {
  const std::int64_t cookie = database.execAndGet("PRAGMA main.schema_version").getInt64();
  database.exec("PRAGMA writable_schema = ON");
  try {
    SQLite::Statement insert(database,
                             "INSERT INTO main.sqlite_schema VALUES ('table', ?1, ?1, 0, ?2)");
    insert.bind(1, table.name);
    insert.bind(2, table.definition);
    insert.exec();
  } catch (const SQLite::Exception&) {
    sqlite3_db_config(database.getHandle(), SQLITE_DBCONFIG_WRITABLE_SCHEMA, 0, nullptr);
    throw;
  }
  // The cookie makes other connections read the schema again.
  sqlite3_db_config(database.getHandle(), SQLITE_DBCONFIG_WRITABLE_SCHEMA, 0, nullptr);
  database.exec("PRAGMA main.schema_version = " + std::to_string(cookie + 1) +
                "; PRAGMA writable_schema = RESET");
}

// Returns what is wrong with its shadow tables, or an empty string.
std::string fault_of(SQLite::Database& database, const DumpedVirtualTable& table) {
  const std::string name = quoted_name(table.name);
  try {
    SQLite::Statement(database, "PRAGMA main.table_xinfo(" + name + ")").executeStep();
    // FTS4 would also compare the index with that content, which may well have changed.
    if (module_of(table.definition) == "fts4" && !content_of(table.definition).empty()) return {};
    const std::string answer =
        database.execAndGet("PRAGMA main.quick_check(" + name + ")").getString();
    return answer == "ok" ? "" : answer;
  } catch (const SQLite::Exception& exception) {
    const Error error = to_error(exception);
    if (error.code != ErrorCode::corrupt && is_database_failure(error.code)) throw;
    return exception.what();
  }
}

}  // namespace

std::optional<DumpedVirtualTable> dumped_virtual_table_of(std::string_view sql) {
  SqlLexer lexer(sql);
  if (!lexer.next().is("INSERT") || !lexer.next().is("INTO")) return std::nullopt;
  const SqlToken into = lexer.next();
  if ((!into.is("sqlite_schema") && !into.is("sqlite_master")) ||
      !skip_tokens(lexer, "(type, name, tbl_name, rootpage, sql) VALUES ('table',"))
    return std::nullopt;
  std::optional<std::string> name = next_text(lexer, ",");
  if (!name || next_text(lexer, ", 0,") != name) return std::nullopt;
  std::optional<std::string> definition = next_text(lexer, ")");
  if (!definition || !is_blank(lexer.rest())) return std::nullopt;
  return DumpedVirtualTable{.name = std::move(*name), .definition = std::move(*definition)};
}

Result<void> add_virtual_table(Connection& connection, const DumpedVirtualTable& table) {
  if (auto allowed = check_dumped_definition(connection, table); !allowed) return allowed;
  insert_definition(connection.database(), table);
  for (const ListedTable& each : list_tables(connection.handle())) {
    if (each.type != "shadow" || each.owner != table.name) continue;
    if (auto free = check_nothing_attached(connection.database(), each.name, each.owner); !free)
      return free;
  }
  const std::string fault = fault_of(connection.database(), table);
  if (fault.empty()) return {};
  return fail(ErrorCode::sql_error,
              "The virtual table " + table.name + " cannot be used as it is in the dump: " + fault);
}

}  // namespace quorate
