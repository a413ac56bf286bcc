#include "server/rows/row_order.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <utility>

namespace quorate {
namespace {

// The longest name of a column wins over the suffixes.
Result<RowOrder> read_order_item(std::string_view item, const RowLayout& layout) {
  const auto take = [&](std::string_view suffix) {
    const bool is_there = !layout.has_column(item) && item.ends_with(suffix);
    if (is_there) item.remove_suffix(suffix.size());
    return is_there;
  };
  std::optional<bool> nulls_first;
  if (take(".nullsfirst")) {
    nulls_first = true;
  } else if (take(".nullslast")) {
    nulls_first = false;
  }
  const bool descending = !take(".asc") && take(".desc");
  if (!layout.has_column(item)) return fail(unknown_column(layout, item));
  return RowOrder{.column = std::string(item),
                  .descending = descending,
                  .nulls_first = nulls_first.value_or(!descending)};
}

Result<std::vector<RowOrder>> read_order_items(std::string_view list, const RowLayout& layout) {
  std::vector<RowOrder> items;
  for (const auto part : std::views::split(list, ',')) {
    Result<RowOrder> item = read_order_item(std::string_view(part.begin(), part.end()), layout);
    if (!item) {
      // The commas may belong to the name of one column.
      if (Result<RowOrder> single = read_order_item(list, layout)) return std::vector{*single};
      return fail(item);
    }
    items.push_back(std::move(*item));
  }
  return items;
}

}  // namespace

Result<std::vector<RowOrder>> read_row_order(std::string_view list, const TableDescription& table,
                                             const RowLayout& layout) {
  Result<std::vector<RowOrder>> items = read_order_items(list, layout);
  if (!items) return items;
  for (const std::size_t position : layout.order)
    items->push_back({.column = layout.selected[position]});
  const bool is_sqlite = layout.dialect == SqlDialect::sqlite;
  std::vector<RowOrder> order;
  for (RowOrder& item : *items) {
    if (std::ranges::find(order, item.column, &RowOrder::column) != order.end()) continue;
    const ColumnDescription* const known = table.find_column(item.column);
    // A row id is never NULL, and neither is a key that takes its place. A file of SQLite may have
    // NULL in any other column, even in one that is declared NOT NULL.
    const bool is_id = known == nullptr || (known->key_position != 0 && table.row_id.empty());
    item.may_be_null = !is_id && (is_sqlite || !known->not_null);
    item.may_hide_ties = is_sqlite && is_id && table.without_rowid;
    order.push_back(std::move(item));
  }
  return order;
}

Query select_indexed_columns(const std::string& table) {
  return {.sql =
              "SELECT part.name, part.\"desc\" FROM pragma_index_list(?, 'main') AS list, "
              "pragma_index_xinfo(list.name, 'main') AS part WHERE part.key",
          .parameters = {.positional = {table}, .named = {}}};
}

IndexedColumns indexed_columns_in(const QueryResult& result) {
  IndexedColumns indexed;
  for (const Row& row : result.rows) {
    // An expression has no name.
    if (const auto* name = std::get_if<std::string>(&row.at(0))) indexed.names.push_back(*name);
    indexed.has_descending = indexed.has_descending || row.at(1) == Value(std::int64_t{1});
  }
  return indexed;
}

}  // namespace quorate
