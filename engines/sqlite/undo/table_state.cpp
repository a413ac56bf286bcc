#include "engines/sqlite/undo/table_state.hpp"

#include <algorithm>
#include <optional>

#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"

namespace quorate {
namespace {

TableMatch match_of(SQLite::Database& database, const std::shared_ptr<const HistoryTable>& layout) {
  const Result<TableMatch> match = match_table(database, layout);
  throw_if_failed(match);
  return *match;
}

}  // namespace

std::shared_ptr<const HistoryTable> layout_in(SQLite::Database& database, const std::string& name) {
  const std::optional<ListedTable> table = find_table(database.getHandle(), name);
  if (!table || !can_have_history(*table)) return nullptr;
  return describe_for_history(database, *table).layout;
}

std::string row_bytes(const RawStatement& row) {
  std::string bytes;
  for (int i = 0; i < sqlite3_column_count(row.handle()); ++i) put_view(bytes, row.column(i));
  return bytes;
}

TableState::TableState(SQLite::Database& database,
                       const std::shared_ptr<const HistoryTable>& layout)
    : finder_(database.getHandle(), match_of(database, layout)),
      lookup_{.sql = "SELECT " + recorded_columns(*layout, "t") + " FROM " + finder_.source() +
                     " WHERE"} {}

std::string TableState::row_with_key_of(const RowImage& row) {
  RawStatement& found = finder_.at_row(lookup_, row);
  if (!found.step()) return {};
  const bool is_same = std::ranges::all_of(key_of(layout(), row), [&](std::size_t i) {
    return found.column(static_cast<int>(i)) == row[i];
  });
  return is_same ? row_bytes(found) : std::string();
}

}  // namespace quorate
