#include "clients/cli/shell/files/database_dump.hpp"

#include <algorithm>

#include "base/sql/sql_words.hpp"
#include "base/sql/table_constraints.hpp"
#include "base/util/quoting.hpp"
#include "clients/cli/shell/files/unfit_rows.hpp"
#include "clients/cli/shell/printing/sql_literal.hpp"

namespace quorate {
namespace {

// SQLite takes 500 terms in one compound SELECT.
constexpr std::size_t kTermsPerUnion = 400;

// In a join, pragma_table_list would list all tables again for each object.
constexpr const char* kDumpedObjects = R"(
  SELECT s.name, s.tbl_name,
    CASE WHEN s.type <> 'table' THEN s.type WHEN s.rootpage = 0 THEN 'virtual'
      WHEN s.name IN (SELECT name FROM pragma_table_list WHERE type = 'shadow') THEN 'shadow'
      ELSE 'table' END,
    s.sql,
    iif(s.type = 'table' AND s.rootpage <> 0,
        (SELECT json_group_array(name) FROM pragma_table_xinfo(s.name) WHERE hidden = 0), '[]'),
    iif(s.type = 'table' AND s.rootpage <> 0,
        (SELECT json_group_array(name) FROM pragma_table_xinfo(s.name) WHERE "notnull"), '[]')
  FROM sqlite_schema AS s
  WHERE s.sql IS NOT NULL AND s.name NOT LIKE '\_cluster\_%' ESCAPE '\'
    AND (s.name NOT LIKE 'sqlite\_%' ESCAPE '\' OR s.name = 'sqlite_sequence')
  ORDER BY s.type <> 'table', s.name = 'sqlite_sequence', s.rowid)";

// A table, view, index or trigger.
struct DumpedObject {
  // What comes before its rows.
  std::string definition;
  std::string name;
  // The columns that hold its rows, and which of those rows belong to the dump.
  std::vector<std::string> columns;
  std::string condition = {};
  // An ordinary table, whose rows must fit its constraints when they are loaded.
  bool is_table = false;
  std::vector<std::string> not_null_columns = {};
  // What comes after its rows.
  std::string end = {};
};

// A statement may end in a comment, which would swallow the semicolon.
std::string terminated(const std::string& sql) {
  for (const char* const end : {";\n", "\n;\n"}) {
    if (scan_sql(sql + end).is_ended) return sql + end;
  }
  return sql + "*/;\n";
}

std::string definition_of(const std::string& name, const std::string& type,
                          const std::string& sql) {
  constexpr std::string_view kCreate = "CREATE TABLE ";
  if (type == "shadow")
    return terminated("CREATE TABLE IF NOT EXISTS " + sql.substr(kCreate.size()));
  if (type != "virtual") return terminated(sql);
  // CREATE VIRTUAL TABLE would also create and fill the tables in which the module keeps its data.
  return "PRAGMA writable_schema=ON;\n"
         "INSERT INTO sqlite_schema(type,name,tbl_name,rootpage,sql)VALUES('table'," +
         quoted_text(name) + "," + quoted_text(name) + ",0," + quoted_text(sql) + ");\n";
}

Result<std::vector<DumpedObject>> choose_objects(const JsonTree& schema,
                                                 const std::vector<std::string>& tables) {
  std::string names;
  for (const std::string& table : tables) {
    const auto is_it = [&table](const JsonTree& row) {
      return equal_ignoring_case(row[1].get<std::string>(), table);
    };
    if (std::ranges::none_of(schema, is_it))
      return fail(ErrorCode::not_found, "There is no table " + table + ".");
    names += (names.empty() ? "" : ",") + quoted_text(table);
  }
  std::vector<DumpedObject> objects;
  bool has_counter = false;
  for (const JsonTree& row : schema) {
    DumpedObject object{.definition = definition_of(row[0], row[2], row[3]),
                        .name = row[0],
                        .columns = JsonTree::parse(row[4].get<std::string>()),
                        .is_table = row[2] == "table",
                        .not_null_columns = JsonTree::parse(row[5].get<std::string>())};
    std::string owner = row[1];
    if (row[2] == "shadow") owner.resize(owner.rfind('_'));
    const auto is_owner = [&owner](const std::string& name) {
      return equal_ignoring_case(name, owner);
    };
    if (object.name == "sqlite_sequence") {
      if (!has_counter) continue;
      if (!tables.empty()) object.condition = " WHERE name COLLATE NOCASE IN (" + names + ")";
      object.definition = "DELETE FROM sqlite_sequence" + object.condition + ";\n";
    } else if (!tables.empty() && std::ranges::none_of(tables, is_owner)) {
      continue;
    }
    SqlLexer lexer(object.definition);
    while (const SqlToken token = lexer.next()) has_counter |= token.is("AUTOINCREMENT");
    objects.push_back(std::move(object));
  }
  return objects;
}

// No PRAGMA lifts NOT NULL, so a CHECK takes its place in a column that holds a NULL.
Result<void> allow_unfit_rows(ApiClient& server, DumpedObject& table) {
  const Result<UnfitRows> unfit =
      find_unfit_rows(server, table.name, table.definition, table.not_null_columns);
  if (!unfit) return fail(unfit);
  if (!unfit->exist()) return {};
  const auto holds_null = [&unfit](const std::string& column) {
    return std::ranges::find(unfit->null_columns, column) != unfit->null_columns.end();
  };
  table.definition = with_not_null_as_check(table.definition, holds_null) +
                     "-- Some of these rows may not fit the table's constraints.\n"
                     "PRAGMA ignore_check_constraints=ON;\n";
  table.end = "PRAGMA ignore_check_constraints=OFF;\n";
  return {};
}

// Each row begins with the number of its object, and is filled up to the widest table.
std::string query_of_rows(const std::vector<DumpedObject>& objects) {
  std::size_t width = 0;
  for (const DumpedObject& object : objects) width = std::max(width, object.columns.size());
  std::string sql;
  std::size_t terms = 0;
  for (std::size_t i = 0; i < objects.size(); ++i) {
    const DumpedObject& object = objects[i];
    if (object.columns.empty()) continue;
    if (terms != 0)
      sql += terms % kTermsPerUnion == 0 ? ") UNION ALL SELECT * FROM (" : " UNION ALL ";
    ++terms;
    sql += "SELECT " + std::to_string(i);
    // The plus keeps one table's affinity from converting another table's values.
    for (std::size_t column = 0; column < width; ++column)
      sql += column < object.columns.size() ? ",+" + quoted_name(object.columns[column]) : ",0";
    sql += " FROM " + quoted_name(object.name) + " NOT INDEXED" + object.condition;
  }
  return terms == 0 ? "SELECT 0 WHERE 0" : "SELECT * FROM (" + sql + ")";
}

class DumpWriter {
 public:
  DumpWriter(ShellOutput& output, const std::vector<DumpedObject>& objects)
      : output_(output), objects_(objects) {
    write("PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n");
  }

  // Returns false if no more rows are needed.
  bool add(const JsonTree& row) {
    const auto number = row[0].get<std::size_t>();
    define(number + 1);
    const DumpedObject& object = objects_.at(number);
    std::string sql = "INSERT INTO " + quoted_name(object.name) + " VALUES(";
    for (std::size_t i = 1; i <= object.columns.size(); ++i) {
      if (i != 1) sql += ',';
      append_sql_literal(sql, row[i]);
    }
    return write(sql += ");\n");
  }

  void commit() {
    define(objects_.size());
    end_rows();
    write(has_virtual_table_ ? "PRAGMA writable_schema=OFF;\nCOMMIT;\n" : "COMMIT;\n");
  }

 private:
  void define(std::size_t count) {
    for (; defined_ < count; ++defined_) {
      end_rows();
      has_virtual_table_ |= objects_.at(defined_).definition.starts_with("PRAGMA");
      write(objects_[defined_].definition);
    }
  }

  void end_rows() {
    if (defined_ != 0 && !objects_[defined_ - 1].end.empty()) write(objects_[defined_ - 1].end);
  }

  bool write(const std::string& sql) {
    return output_.is_terminal() ? output_.write(on_lines(sql)) : output_.write(sql);
  }

  ShellOutput& output_;
  const std::vector<DumpedObject>& objects_;
  std::size_t defined_ = 0;
  bool has_virtual_table_ = false;
};

Result<JsonTree> read_objects(ApiClient& server) {
  Result<JsonTree> answer = server.send("POST", "/v1/query", {{"sql", kDumpedObjects}});
  if (!answer) return answer;
  return std::move((*answer)["rows"]);
}

}  // namespace

Result<void> dump_database(ShellSession& session, const std::vector<std::string>& tables) {
  if (session.dialect != SqlDialect::sqlite)
    return fail(ErrorCode::not_supported, ".dump is for SQLite. Use pg_dump for PostgreSQL.");
  const Result<JsonTree> schema = read_objects(session.server);
  if (!schema) return fail(schema);
  Result<std::vector<DumpedObject>> objects = choose_objects(*schema, tables);
  if (!objects) return fail(objects);
  for (DumpedObject& object : *objects) {
    if (!object.is_table) continue;
    if (auto allowed = allow_unfit_rows(session.server, object); !allowed) return allowed;
  }
  DumpWriter writer(session.output, *objects);
  Result<void> done = session.server.stream_query(
      query_of_rows(*objects),
      [&](const JsonTree& line) { return !line.is_array() || writer.add(line); });
  if (done) {
    const Result<JsonTree> later = read_objects(session.server);
    if (!later)
      done = fail(later);
    else if (*later != *schema)
      done = fail(ErrorCode::version_conflict, "The schema has changed meanwhile. Retry.");
  }
  if (done)
    writer.commit();
  else
    done.error().message = "The dump is incomplete: " + done.error().message;
  Result<void> ended = session.output.end_result();
  return done ? ended : done;
}

}  // namespace quorate
