#include "engines/sqlite/diff/row_layout.hpp"

#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/diff/database_image.hpp"

namespace quorate::diff {
namespace {

// Returns an empty name if the key is the rowid, or there is none.
std::string primary_index_of(SQLite::Database& database, const std::string& table) {
  for (auto indexes = pragma(database, "index_list", table); indexes.executeStep();) {
    if (indexes.getColumn("origin").getString() == "pk")
      return indexes.getColumn("name").getString();
  }
  return "";
}

void put_rowid_first(RowLayout& layout) {
  layout.columns.insert(layout.columns.begin(), {.name = layout.rowid_name});
  for (std::optional<std::size_t>& column : layout.fields) {
    if (column) ++*column;
  }
  layout.key = {{.column = 0}};
  layout.has_primary_key = false;
}

}  // namespace

std::vector<std::string> RowLayout::column_names() const {
  std::vector<std::string> names;
  names.reserve(columns.size());
  for (const Column& column : columns) names.push_back(column.name);
  return names;
}

std::optional<std::size_t> RowLayout::find_column(std::string_view name) const {
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (equal_ignoring_case(columns[i].name, name)) return i;
  }
  return std::nullopt;
}

std::vector<std::string> RowLayout::key_names() const {
  std::vector<std::string> names;
  for (const KeyPart& part : key) names.push_back(columns[part.column].name);
  return names;
}

RowLayout read_row_layout(SQLite::Database& database, const ListedTable& table) {
  RowLayout layout{.has_rowid = !table.without_rowid};
  std::vector<std::string> rowid_names{"rowid", "_rowid_", "oid"};
  std::vector<std::optional<std::size_t>> declared;
  for (auto all = pragma(database, "table_xinfo", table.name); all.executeStep();) {
    const std::string name = all.getColumn("name").getString();
    const int kind = all.getColumn("hidden").getInt();
    std::erase(rowid_names, to_lower(name));
    declared.push_back(kind == kOrdinaryColumn ? std::optional(layout.columns.size())
                                               : std::nullopt);
    if (layout.has_rowid && kind != kVirtualColumn) layout.fields.push_back(declared.back());
    if (kind != kOrdinaryColumn) continue;
    if (all.getColumn("pk").getInt() != 0) layout.key = {{.column = layout.columns.size()}};
    layout.columns.push_back(
        {.name = name,
         .affinity = affinity_of(all.getColumn("type").getText(), table.is_strict),
         .default_sql = all.getColumn("dflt_value").getString()});
  }
  if (declared.empty()) throw UnreadableDatabase("the schema of " + table.name + " is malformed");
  if (layout.has_rowid && !rowid_names.empty()) layout.rowid_name = rowid_names.front();

  const std::string index = primary_index_of(database, table.name);
  layout.is_keyed_by_rowid = index.empty();
  if (layout.key.empty()) {
    put_rowid_first(layout);
  } else if (layout.is_keyed_by_rowid) {
    layout.rowid_name = layout.key_names().front();
  } else {
    layout.key.clear();
    for (auto parts = pragma(database, "index_xinfo", index); parts.executeStep();) {
      const int number = parts.getColumn("cid").getInt();
      if (!layout.has_rowid) layout.fields.push_back(declared.at(number));
      if (parts.getColumn("key").getInt() == 0) continue;
      layout.key.push_back({.column = declared.at(number).value(),
                            .collation = parts.getColumn("coll").getString(),
                            .is_descending = parts.getColumn("desc").getInt() != 0});
    }
  }
  return layout;
}

}  // namespace quorate::diff
