#include "engines/sqlite/schema/table_list.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <string_view>
#include <utility>

#include "base/util/ascii.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/statement_text.hpp"

namespace quorate {
namespace {

// SQLite's lower() knows only ASCII, and so does its comparison of names.
const std::string kTables =
    "SELECT name, lower(name), CASE WHEN type = 'view' THEN type WHEN rootpage > 0 THEN 'table' "
    "ELSE 'virtual' END, CASE type WHEN 'table' THEN sql ELSE '' END FROM main.sqlite_schema "
    "WHERE type IN ('table', 'view')";

// Returns the part of a name before its last underscore.
std::string_view stem_of(std::string_view name) {
  return name.substr(0, name.rfind('_'));
}

// Whether the module keeps data in a table whose name ends like this.
bool is_shadow_ending(std::string_view module, std::string_view ending) {
  const auto is_one_of = [ending](std::initializer_list<std::string_view> endings) {
    return std::ranges::find(endings, ending) != endings.end();
  };
  if (module == "fts3" || module == "fts4")
    return is_one_of({"_content", "_docsize", "_segdir", "_segments", "_stat"});
  if (module == "fts5") return is_one_of({"_config", "_content", "_data", "_docsize", "_idx"});
  if (module == "rtree" || module == "rtree_i32" || module == "geopoly")
    return is_one_of({"_node", "_parent", "_rowid"});
  return false;
}

std::vector<ListedTable> read_list(RawStatement& list) {
  std::vector<ListedTable> tables;
  std::vector<std::string> lower_names;
  // The name and the definition of each virtual table.
  std::map<std::string, std::pair<std::string, std::string>, std::less<>> virtual_tables;
  while (list.step()) {
    const auto text = [&list](int column) {
      const ValueView value = list.column(column);
      const auto* view = std::get_if<std::string_view>(&value);
      return view == nullptr ? std::string_view() : *view;
    };
    ListedTable& table = tables.emplace_back(std::string(text(0)), std::string(text(2)));
    lower_names.emplace_back(text(1));
    if (table.type == "virtual") {
      virtual_tables[lower_names.back()] = {table.name, std::string(text(3))};
    } else {
      const TableOptions options = options_of(text(3));
      table.without_rowid = options.without_rowid;
      table.is_strict = options.is_strict;
    }
  }
  for (std::size_t i = 0; i < tables.size(); ++i) {
    const std::string_view name = lower_names[i];
    const auto owner = virtual_tables.find(stem_of(name));
    if (tables[i].type != "table" || owner == virtual_tables.end() ||
        !is_shadow_ending(module_of(owner->second.second), name.substr(owner->first.size())) ||
        content_of(owner->second.second) == name)
      continue;
    tables[i].type = "shadow";
    tables[i].owner = owner->second.first;
  }
  return tables;
}

}  // namespace

std::vector<ListedTable> list_tables(sqlite3* database) {
  RawStatement list(database, kTables);
  return read_list(list);
}

std::optional<ListedTable> find_table(sqlite3* database, const std::string& name) {
  // SQL text cannot contain such a name.
  if (name.contains('\0')) return std::nullopt;
  RawStatement list(database, kTables + " AND name COLLATE NOCASE IN (?1, ?2)");
  list.bind(1, std::string_view(name));
  list.bind(2, stem_of(name));
  for (ListedTable& table : read_list(list)) {
    if (table.name.size() == name.size()) return std::move(table);
  }
  return std::nullopt;
}

std::optional<std::string> possible_owner_of(const std::string& name) {
  const std::string ending = to_lower(name).substr(stem_of(name).size());
  const auto has_it = [&](std::string_view module) { return is_shadow_ending(module, ending); };
  if (!has_it("fts4") && !has_it("fts5") && !has_it("rtree")) return std::nullopt;
  return std::string(stem_of(name));
}

bool is_shadow_table(sqlite3* database, const std::string& name) {
  return possible_owner_of(name) &&
         find_table(database, name).value_or(ListedTable{}).type == "shadow";
}

}  // namespace quorate
