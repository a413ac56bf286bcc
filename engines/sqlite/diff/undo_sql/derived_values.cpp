#include "engines/sqlite/diff/undo_sql/derived_values.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>
#include <string_view>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"

namespace quorate::diff {
namespace {

bool reads_mistaken_data(std::string_view sql, const ReversedTable& table) {
  bool reads_table = false;
  bool sees_change = table.rows.deleted + table.rows.inserted != 0;
  bool has_query = false;
  SqlLexer lexer(sql);
  SqlToken previous;
  for (SqlToken token = lexer.next(); token; previous = std::exchange(token, lexer.next())) {
    const std::string name = unquoted(token.text);
    has_query |= token.is("FROM") && !previous.is("DELETE") && !previous.is("DISTINCT");
    reads_table |= has_query && equal_ignoring_case(name, table.difference->name);
    if (const auto column = table.difference->before.layout.find_column(name))
      sees_change |= table.changed_columns.contains(*column);
  }
  return reads_table && sees_change;
}

}  // namespace

std::vector<std::string> note_derived_values(const ImageSchema& schema,
                                             const std::vector<ReversedTable>& tables) {
  std::vector<std::set<std::string, TableNameOrder>> targets(tables.size());
  for (const auto& [id, object] : schema.objects()) {
    if (id.first != "trigger") continue;
    for (const TriggerText::Step& step : parse_trigger(object.sql).steps) {
      for (std::size_t i = 0; i < tables.size(); ++i) {
        if (!step.table.empty() && reads_mistaken_data(step.sql, tables[i]))
          targets[i].insert(step.table);
      }
    }
  }
  std::vector<std::string> notes;
  for (std::size_t i = 0; i < tables.size(); ++i) {
    if (targets[i].empty()) continue;
    notes.push_back(fmt::format(
        "Triggers compute values in {} from {}. Where a later write has fired them, these values "
        "reflect the mistake, and stay so. Check them.",
        fmt::join(targets[i], ", "), tables[i].difference->name));
  }
  return notes;
}

}  // namespace quorate::diff
