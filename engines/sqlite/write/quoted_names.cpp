#include "engines/sqlite/write/quoted_names.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <memory>

#include "base/sql/sql_words.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/raw_statement.hpp"

namespace quorate {
namespace {

// ALTER TABLE gives such strings single quotes with this function. It fails for a missing table.
void add_quoted_strings(sqlite3* database, const std::string& sql,
                        std::vector<std::string>& strings) {
  sqlite3_stmt* handle = nullptr;
  sqlite3_test_control(SQLITE_TESTCTRL_INTERNAL_FUNCTIONS, database);
  sqlite3_prepare_v2(database, "SELECT sqlite_rename_quotefix('main', ?)", -1, &handle, nullptr);
  sqlite3_test_control(SQLITE_TESTCTRL_INTERNAL_FUNCTIONS, database);
  const std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> statement(handle, sqlite3_finalize);
  sqlite3_bind_text64(handle, 1, sql.data(), sql.size(), SQLITE_STATIC, SQLITE_UTF8);
  if (sqlite3_step(handle) != SQLITE_ROW || sqlite3_column_text(handle, 0) == nullptr) return;
  SqlLexer fixed(reinterpret_cast<const char*>(sqlite3_column_text(handle, 0)));
  for (SqlLexer lexer(sql); const SqlToken token = lexer.next();) {
    if (fixed.next().text != token.text) strings.emplace_back(token.text);
  }
}

// Returns nullopt unless it creates or drops a table, view or trigger of the database.
std::optional<std::string> name_defined_by(std::string_view sql) {
  SqlLexer lexer(sql);
  lexer.next_verb();
  SqlToken kind = lexer.next();
  if (kind.is("VIRTUAL")) kind = lexer.next();
  if (!kind.is("TABLE") && !kind.is("VIEW") && !kind.is("TRIGGER")) return std::nullopt;
  SqlToken name = lexer.next();
  if (name.is("IF")) {
    while (name && !name.is("EXISTS")) name = lexer.next();
    name = lexer.next();
  }
  if (lexer.next().is(".")) name = lexer.next();
  return to_lower(unquoted(name.text));
}

// The script of `db diff --undo-sql`, which has this table, puts back definitions as they were.
bool runs_undo_script(sqlite3* database) {
  return sqlite3_table_column_metadata(database, "temp", "_reversal", nullptr, nullptr, nullptr,
                                       nullptr, nullptr, nullptr) == SQLITE_OK;
}

std::int64_t version_of_schema(SQLite::Database& database) {
  return database.execAndGet("PRAGMA main.schema_version").getInt64();
}

}  // namespace

void QuotedNames::load() {
  RawStatement rows(
      database_.getHandle(),
      "SELECT sql FROM main.sqlite_schema WHERE instr(sql, '\"') AND (type IN ('view', 'trigger') "
      "OR type = 'table' AND rootpage <> 0 AND instr(?, lower(name)))");
  sqlite3_bind_text64(rows.handle(), 1, alteration_.c_str(), alteration_.size(), SQLITE_STATIC,
                      SQLITE_UTF8);
  definitions_.emplace();
  while (rows.step())
    definitions_->push_back(
        {.sql = std::string(rows.bytes(0)), .lower_case = to_lower(rows.bytes(0))});
}

std::vector<std::string> QuotedNames::find_strings() {
  if (!definitions_ || !alteration_.empty()) load();
  std::vector<std::string> strings;
  for (const Definition& definition : *definitions_) {
    if (!alteration_.empty() || definition.lower_case.contains(*subject_))
      add_quoted_strings(database_.getHandle(), definition.sql, strings);
  }
  return strings;
}

void QuotedNames::before_definition(std::string_view sql) {
  if (version_of_schema(database_) != version_) forget();
  subject_ = name_defined_by(sql);
  alteration_ = SqlLexer(sql).next_verb().is("ALTER") ? to_lower(sql) : "";
  if (subject_) strings_before_ = find_strings().size();
}

Result<void> QuotedNames::after_definition(std::string_view sql) {
  version_ = version_of_schema(database_);
  if (!subject_) return {};
  const SqlScan scan = scan_sql(sql);
  if (scan.verb == "DROP" && !definitions_->empty()) forget();
  if (scan.verb == "CREATE" && (scan.words[1] == "VIEW" || scan.words[1] == "TRIGGER") &&
      sql.contains('"')) {
    const std::string_view text = sql.substr(scan.begin, scan.end - scan.begin);
    definitions_->push_back({.sql = std::string(text), .lower_case = to_lower(text)});
  }
  const std::size_t allowed = strings_before_ + strings_gone_;
  std::vector<std::string> strings = find_strings();
  if (strings.size() > allowed) {
    load();
    strings = find_strings();
  }
  strings_gone_ = allowed - std::min(allowed, strings.size());
  if (strings.size() <= allowed || runs_undo_script(database_.getHandle())) return {};
  return fail(
      ErrorCode::sql_error,
      "no such column: " + strings.back() +
          " - should this be a string literal in single-quotes? A view, trigger or column has it.");
}

}  // namespace quorate
