#include "server/rows/row_embedding.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/values/affinity.hpp"

namespace quorate {
namespace {

// A foreign key takes the number 1 in a column without a type for the text '1' of its parent, and a
// comparison of the two columns does not.
bool are_comparable(const TableDescription& parents, const ColumnDescription& child) {
  const auto parent = std::ranges::find_if(parents.columns, [&](const ColumnDescription& each) {
    return equal_ignoring_case(each.name, child.references_column);
  });
  return parent == parents.columns.end() || affinity_of(parent->type, true) != Affinity::text ||
         affinity_of(child.type, true) != Affinity::blob;
}

// The parent stands on the left, so its collation counts. The plus sign turns affinity off.
std::string belonging(const EmbeddedRows& embedded, const std::string& own,
                      const std::string& other) {
  const std::string& parent = embedded.is_list ? own : other;
  const std::string& child = embedded.is_list ? other : own;
  std::string plain = parent + " = " + child;
  if (embedded.layout.dialect != SqlDialect::sqlite) return plain;
  const bool seeks_children = embedded.is_list && embedded.has_comparable_types;
  return parent + " = +" + child + (seeks_children ? " AND " + plain : "");
}

}  // namespace

Result<EmbeddedRows> find_embedded(const RowTable& table, const RowTable& other,
                                   std::string_view column) {
  const std::string& own_name = table.layout.table;
  const std::string& other_name = other.layout.table;
  std::vector<EmbeddedRows> found;
  const auto look = [&](const RowTable& from, const RowTable& to, bool is_list) {
    for (const ColumnDescription& each : from.description.columns) {
      const bool counts =
          each.references_table == to.layout.table && (column.empty() || column == each.name);
      if (!counts) continue;
      found.push_back({.name = other_name + (column.empty() ? "" : "." + each.name),
                       .layout = other.layout,
                       .own_column = is_list ? each.references_column : each.name,
                       .other_column = is_list ? each.name : each.references_column,
                       .is_list = is_list,
                       .has_comparable_types = are_comparable(to.description, each)});
    }
  };
  look(table, other, false);
  if (own_name != other_name) look(other, table, true);
  if (found.size() == 1) return std::move(found.front());
  return fail(ErrorCode::malformed_request,
              found.empty()
                  ? "No foreign key of a single column connects \"" + own_name + "\" and \"" +
                        other_name + "\"" + (column.empty() ? "." : " by that column.")
                  : "Several foreign keys connect \"" + own_name + "\" and \"" + other_name +
                        "\". Say which one counts: embed=" + other_name + ".COLUMN");
}

SqlText select_embedded(const EmbeddedRows& embedded, const SqlText& page, const std::string& own) {
  const RowLayout& layout = embedded.layout;
  const std::string table = quoted_name(layout.table);
  const std::string values = quoted_name(layout.table + " page");
  const auto column = [&table](const std::string& name) { return table + '.' + quoted_name(name); };
  SqlText text{.sql = "SELECT "};
  for (const std::string& name : layout.columns) text.add(column(name) + ", ");
  text.add(values + '.' + own + " FROM (SELECT " + own + " FROM (").add(page);
  // DISTINCT would keep only one of 'a' and 'A', or of 1 and 1.0.
  text.add(") AS rows GROUP BY " + own);
  text.add(layout.dialect == SqlDialect::sqlite ? " COLLATE BINARY, typeof(" + own + ")"
                                                : ", CAST(" + own + " AS text) COLLATE \"C\"");
  text.add(") AS " + values + " JOIN " + table + " ON ");
  text.add(belonging(embedded, values + '.' + own, column(embedded.other_column)));
  const char* before = " ORDER BY ";
  for (const std::size_t position : layout.order)
    text.add(std::exchange(before, ", ") + column(layout.selected[position]));
  return text;
}

}  // namespace quorate
