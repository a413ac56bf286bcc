#include "clients/cli/shell/schema_commands.hpp"

#include <fnmatch.h>

#include "clients/cli/shell/session/query_printing.hpp"
#include "clients/cpp/database_list.hpp"

namespace quorate {
namespace {

constexpr const char* kSchema = R"(
  SELECT sql || ';' FROM sqlite_schema
  WHERE sql IS NOT NULL AND name NOT LIKE 'sqlite\_%' ESCAPE '\'
    AND name NOT LIKE '\_cluster\_%' ESCAPE '\'
    AND (?1 = '' OR tbl_name = ?1 COLLATE NOCASE OR (instr(?1, '%') AND tbl_name LIKE ?1))
  ORDER BY rowid)";

constexpr const char* kSqliteIndexes = R"(
  SELECT t.name AS "table", i.name AS "index",
    (SELECT group_concat(coalesce(name, '(expression)') || iif("desc", ' DESC', ''), ', ')
     FROM pragma_index_xinfo(i.name) WHERE key) AS columns,
    concat_ws(', ', iif(i.origin = 'pk', 'primary key', iif(i."unique", 'unique', NULL)),
              iif(i.partial, 'partial', NULL)) AS kind
  FROM pragma_table_list AS t, pragma_index_list(t.name) AS i
  WHERE t.schema = 'main' AND t.type = 'table' AND (?1 = '' OR t.name = ?1 COLLATE NOCASE)
  ORDER BY 1, 2)";

constexpr const char* kPostgresIndexes = R"(
  SELECT tablename::text AS "table", indexname::text AS "index", indexdef AS definition
  FROM pg_indexes
  WHERE schemaname = current_schema() AND tablename NOT LIKE '\_cluster\_%'
    AND CAST(? AS text) IN ('', tablename::text)
  ORDER BY 1, 2)";

std::unexpected<Error> no_such_table(const std::string& table) {
  return fail(ErrorCode::not_found, "There is no table " + table + ".");
}

Result<void> show_columns(ShellSession& session, const std::string& table) {
  const Result<JsonTree> answer = session.server.send("GET", "/v1/tables/" + url_encoded(table));
  if (!answer) return fail(answer);
  JsonTree rows = JsonTree::array();
  for (const JsonTree& column : (*answer)["columns"]) {
    rows.push_back({column["name"], column["type"],
                    column.value("not_null", false) ? "NOT NULL" : "", column["default"]});
  }
  return print_result(session,
                      {{"columns", {"column", "type", "", "default"}}, {"rows", std::move(rows)}});
}

std::string like_as_glob(const std::string& pattern) {
  std::string glob;
  for (const char c : pattern) {
    if (std::string_view("*?[\\").contains(c)) glob += '\\';
    glob += c == '%' ? '*' : c == '_' ? '?' : c;
  }
  return pattern.empty() ? "*" : glob;
}

}  // namespace

Result<void> show_databases(ShellSession& session) {
  const Result<std::vector<ListedDatabase>> databases = list_databases(session.server);
  if (!databases) return fail(databases);
  std::string text;
  for (const ListedDatabase& database : *databases) text += on_one_line(database.name) + "\n";
  return print_text(session, text);
}

Result<void> show_tables(ShellSession& session, const std::string& pattern) {
  const std::string glob = like_as_glob(pattern);
  const Result<JsonTree> answer = session.server.send("GET", "/v1/tables");
  if (!answer) return fail(answer);
  std::string text;
  for (const JsonTree& table : (*answer)["tables"]) {
    if (::fnmatch(glob.c_str(), table.value("name", "").c_str(), FNM_CASEFOLD) != 0) continue;
    const std::string kind = table.value("kind", "table");
    text += on_one_line(table.value("name", "")) + (kind == "table" ? "\n" : "  (" + kind + ")\n");
  }
  return print_text(session, text);
}

Result<void> show_schema(ShellSession& session, const std::string& table) {
  if (session.dialect != SqlDialect::sqlite)
    return table.empty() ? show_tables(session) : show_columns(session, table);
  const Result<JsonTree> answer =
      session.server.send("POST", "/v1/query", {{"sql", kSchema}, {"params", {table}}});
  if (!answer) return fail(answer);
  if ((*answer)["rows"].empty() && !table.empty()) return no_such_table(table);
  std::string text;
  for (const JsonTree& row : (*answer)["rows"]) text += row[0].get<std::string>() + "\n";
  return print_text(session, text);
}

Result<void> show_indexes(ShellSession& session, const std::string& table) {
  const char* const sql = session.dialect == SqlDialect::sqlite ? kSqliteIndexes : kPostgresIndexes;
  const Result<JsonTree> answer =
      session.server.send("POST", "/v1/query", {{"sql", sql}, {"params", {table}}});
  if (!answer) return fail(answer);
  if ((*answer)["rows"].empty() && !table.empty()) {
    const Result<JsonTree> found = session.server.send("GET", "/v1/tables/" + url_encoded(table));
    if (!found && found.error().code == ErrorCode::not_found) return no_such_table(table);
  }
  return print_result(session, *answer);
}

}  // namespace quorate
