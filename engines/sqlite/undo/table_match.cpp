#include "engines/sqlite/undo/table_match.hpp"

#include <algorithm>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"

namespace quorate {
namespace {

std::unexpected<Error> redefined(const std::string& table, const std::string& how) {
  return fail(ErrorCode::precondition_failed,
              "The table " + table + " was redefined since: " + how +
                  ". It is not certain where the earlier values belong.");
}

// Columns may have taken all names of the row id.
bool is_reachable(const HistoryColumn& column) {
  const std::string& name = column.name;
  return !column.is_row_id || name == "rowid" || name == "_rowid_" || name == "oid";
}

// Returns the number of columns if there is no such column.
std::size_t place_of_column(const HistoryTable& table, const std::string& name) {
  const auto found = std::ranges::find_if(table.columns, [&name](const HistoryColumn& each) {
    return is_written(each) && equal_ignoring_case(each.name, name);
  });
  return static_cast<std::size_t>(found - table.columns.begin());
}

void find_key_collations(SQLite::Database& database, TableMatch& match) {
  for (auto indexes = pragma(database, "index_list", match.name); indexes.executeStep();) {
    if (indexes.getColumn("origin").getString() != "pk") continue;
    auto parts = pragma(database, "index_xinfo", indexes.getColumn("name").getString());
    while (parts.executeStep() && parts.getColumn("key").getInt() != 0) {
      const auto column = std::ranges::find(match.columns, parts.getColumn("name").getString(),
                                            &TableMatch::Column::name);
      if (column != match.columns.end())
        column->key_collation = parts.getColumn("coll").getString();
    }
  }
}

void find_defaults(SQLite::Database& database, TableMatch& match) {
  for (auto columns = pragma(database, "table_xinfo", match.name); columns.executeStep();) {
    const auto column = std::ranges::find(match.added, columns.getColumn("name").getString(),
                                          &TableMatch::Added::name);
    if (column != match.added.end() && !columns.getColumn("dflt_value").isNull())
      column->default_sql = columns.getColumn("dflt_value").getString();
  }
}

Result<void> match_columns(const HistoryTable& now, TableMatch& match) {
  const HistoryTable& then = *match.recorded;
  for (const HistoryColumn& column : now.columns) {
    if (!is_written(column)) continue;
    const std::size_t place = place_of_column(then, column.name);
    const bool is_added = place == then.columns.size();
    if (column.key_position != (is_added ? 0 : then.columns[place].key_position))
      return redefined(now.name, "it has another primary key");
    if (is_added) {
      match.added.push_back({.name = column.name, .default_sql = "NULL"});
      continue;
    }
    if (!equal_ignoring_case(column.type, then.columns[place].type))
      return redefined(now.name, "the column " + column.name + " has another type");
    if (!match.columns.empty() && match.columns.back().place > place)
      return redefined(now.name, "its columns have another order");
    match.columns.push_back({.name = column.name,
                             .place = place,
                             .key_collation = column.key_position == 0 ? "" : "BINARY"});
  }
  for (const HistoryColumn& column : then.columns) {
    if (!is_written(column) || place_of_column(now, column.name) != now.columns.size()) continue;
    if (column.key_position != 0) return redefined(now.name, "it has another primary key");
    if (match.added.empty()) continue;
    return redefined(now.name, "the column " + column.name + " is gone, and " +
                                   match.added.front().name + " is new");
  }
  if (match.columns.empty()) return redefined(now.name, "none of its columns is left");
  return {};
}

}  // namespace

Result<TableMatch> match_table(SQLite::Database& database,
                               std::shared_ptr<const HistoryTable> recorded) {
  const std::optional<ListedTable> listed = find_table(database.getHandle(), recorded->name);
  if (!listed || !can_have_history(*listed)) {
    return fail(ErrorCode::precondition_failed,
                "The table " + recorded->name + " was dropped or renamed since.");
  }
  const std::shared_ptr<const HistoryTable> now = describe_for_history(database, *listed).layout;
  TableMatch match{.name = listed->name, .recorded = std::move(recorded)};
  if (auto matched = match_columns(*now, match); !matched) return fail(matched);
  const HistoryColumn& last = now->columns.back();
  if (last.is_row_id != match.recorded->columns.back().is_row_id)
    return redefined(match.name, "it has another primary key");
  if (last.is_row_id && is_reachable(last)) match.row_id = last.name;
  find_key_collations(database, match);
  find_defaults(database, match);
  return match;
}

// A default that is a bare word stands for text, which an expression would take for a column.
std::string default_expression(const std::string& default_sql) {
  SqlLexer lexer(default_sql);
  const SqlToken first = lexer.next();
  const bool is_name = first.kind == SqlToken::Kind::quoted_name ||
                       (first.kind == SqlToken::Kind::word && !first.is("NULL") &&
                        !first.is("TRUE") && !first.is("FALSE"));
  return is_name && !lexer.next() ? quoted_text(unquoted(first.text)) : "(" + default_sql + "\n)";
}

std::string recorded_columns(const HistoryTable& table, const std::string& alias) {
  std::string list;
  for (const HistoryColumn& column : table.columns) {
    list += list.empty() ? "" : ", ";
    list += is_reachable(column) ? alias + "." + quoted_name(column.name) : "NULL";
  }
  return list;
}

}  // namespace quorate
