#include "server/rows/table_json.hpp"

#include "server/rows/row_version.hpp"

namespace quorate {

namespace {

std::string_view name_of(TableDescription::Kind kind) {
  switch (kind) {
    case TableDescription::Kind::table: return "table";
    case TableDescription::Kind::view: return "view";
    case TableDescription::Kind::virtual_table: return "virtual";
  }
  return "table";
}

JsonTree to_json(const ColumnDescription& column) {
  JsonTree json{{"name", column.name},
                {"type", column.type},
                {"not_null", column.not_null},
                {"default", column.default_sql ? JsonTree(*column.default_sql) : JsonTree()},
                {"primary_key", column.key_position},
                {"generated", column.generated},
                {"hidden", column.hidden}};
  if (!column.references_table.empty()) {
    json["references"] = {{"table", column.references_table}, {"column", column.references_column}};
  }
  return json;
}

}  // namespace

JsonTree to_json(const TableDescription& table, SqlDialect dialect) {
  JsonTree columns = JsonTree::array();
  for (const ColumnDescription& column : table.columns) columns.push_back(to_json(column));
  return {{"name", table.name},
          {"kind", name_of(table.kind)},
          {"without_rowid", table.without_rowid},
          {"versioned", has_counter(table, dialect)},
          {"columns", std::move(columns)}};
}

}  // namespace quorate
