#include "server/rows/row_layout.hpp"

#include <algorithm>

#include "server/http/header_map.hpp"
#include "server/json/json_column.hpp"

namespace quorate {

namespace {

Result<void> check_kind(const TableDescription& table) {
  const auto refuse = [&](std::string_view what) {
    return fail(ErrorCode::not_a_table,
                "\"" + table.name + "\" is " + std::string(what) +
                    ". Read it with POST /v1/query, and change it with POST /v1/transactions.");
  };
  if (table.kind == TableDescription::Kind::view) return refuse("a view");
  if (table.kind == TableDescription::Kind::virtual_table) return refuse("a virtual table");
  if (table.row_id.empty() && table.primary_key().empty()) {
    return refuse(
        "a table whose rows have no primary key, and whose columns have taken all names of the row "
        "id");
  }
  return {};
}

}  // namespace

Result<RowLayout> layout_of(const TableDescription& table) {
  const Result<void> kind = check_kind(table);
  if (!kind) return fail(kind);
  RowLayout layout{.table = table.name};
  const std::vector<const ColumnDescription*> key = table.primary_key();
  if (key.empty()) layout.columns.push_back(table.row_id);
  for (const ColumnDescription& column : table.columns) {
    if (column.hidden) continue;
    layout.columns.push_back(column.name);
    if (is_json_column_type(column.type)) layout.json_columns.push_back(column.name);
  }
  const auto position_of = [&](const std::string& column) {
    return static_cast<std::size_t>(std::ranges::find(layout.columns, column) -
                                    layout.columns.begin());
  };
  layout.selected = layout.columns;
  for (const ColumnDescription* column : key) layout.key.push_back(position_of(column->name));
  if (key.empty()) layout.key.push_back(0);
  layout.order = layout.key;
  if (!key.empty() && !table.row_id.empty()) {
    layout.order.push_back(layout.selected.size());
    layout.selected.push_back(table.row_id);
  }
  if (const ColumnDescription* version = table.version_column()) {
    layout.version = position_of(version->name);
    layout.kind_of_version = version_kind(*version);
  }
  return layout;
}

std::optional<RowLayout> former_layout(const RowLayout& layout,
                                       const std::vector<std::string>& columns) {
  // A result has one name for the row id, whichever the statement has used.
  const auto is_same = [](const std::string& returned, const std::string& own) {
    return returned == own || (returned == "rowid" && (own == "_rowid_" || own == "oid"));
  };
  if (std::ranges::equal(columns, layout.columns, is_same)) return std::nullopt;
  RowLayout former{.table = layout.table,
                   .columns = columns,
                   .json_columns = layout.json_columns,
                   .dialect = layout.dialect};
  const auto moved = [&](std::size_t position) -> std::optional<std::size_t> {
    const auto found = std::ranges::find(columns, layout.columns[position]);
    if (found == columns.end()) return std::nullopt;
    return static_cast<std::size_t>(found - columns.begin());
  };
  if (layout.version) former.version = moved(*layout.version);
  for (const std::size_t position : layout.key) {
    if (const std::optional<std::size_t> now = moved(position)) former.key.push_back(*now);
  }
  if (former.key.size() != layout.key.size()) former.key.clear();
  return former;
}

bool RowLayout::has_column(std::string_view column) const {
  return std::ranges::find(columns, column) != columns.end();
}

Error unknown_column(const RowLayout& layout, std::string_view column) {
  std::string message =
      "The table \"" + layout.table + "\" has no column \"" + std::string(column) + "\"";
  for (const std::string& each : layout.columns)
    message += (each == layout.columns.front() ? ". It has: " : ", ") + each;
  return {.code = ErrorCode::malformed_request, .message = message + "."};
}

Row pick(const Row& row, const std::vector<std::size_t>& positions) {
  Row picked;
  picked.reserve(positions.size());
  for (const std::size_t position : positions) picked.push_back(row[position]);
  return picked;
}

}  // namespace quorate
