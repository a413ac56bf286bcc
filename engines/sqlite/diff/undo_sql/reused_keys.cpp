#include "engines/sqlite/diff/undo_sql/reused_keys.hpp"

#include <fmt/format.h>

#include <optional>

#include "base/util/quoting.hpp"
#include "engines/sqlite/diff/undo_sql/exact_literal.hpp"

namespace quorate::diff {

std::string note_reused_keys(const UndoPlan& plan, const std::string& table) {
  constexpr std::size_t kMaxComparedBytes = 4'096;
  const StateComparison& comparison = plan.comparison;
  ImageSchema& schema = comparison.later_schema();
  const ImageSchema::Table* const found = schema.find(table);
  const RowLayout& layout = schema.layout(table);
  if (!layout.is_keyed_by_rowid || !first_keyword(found->object.sql, {"AUTOINCREMENT"}).empty())
    return "";
  const DatabaseImage& image = comparison.later_image();
  const std::optional<DecodedRow> last = StoredRows{image, layout, found->object.root}.last();
  if (!last) return "";
  // A column that the table has lost since is found in the outer query instead.
  std::string values;
  std::string is_same;
  for (std::size_t i = 0; i < layout.columns.size(); ++i) {
    if (last->omitted.contains(i) || size_of(last->values[i]) > kMaxComparedBytes) continue;
    const std::string column = quoted_name(layout.columns[i].name);
    append_exact_literal(values.append(values.empty() ? "" : ", "), last->values[i],
                         image.encoding());
    values += " AS " + column;
    is_same += fmt::format(" AND {0} IS _reversal_last.{0} COLLATE BINARY", column);
  }
  return fmt::format(
      "  INSERT INTO _reversal_notes SELECT {}\n    FROM (SELECT {}) AS _reversal_last\n"
      "    WHERE NOT EXISTS (SELECT 1 FROM main.{} WHERE 1{});\n",
      quoted_text("the last row of " + quoted_name(table) +
                  " has been changed or deleted since. If it was deleted, newer rows may have the "
                  "highest keys of earlier ones, and are taken for those."),
      values, quoted_name(table), is_same);
}

}  // namespace quorate::diff
