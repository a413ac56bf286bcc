#include "engines/sqlite/history/past_table.hpp"

#include <SQLiteCpp/Statement.h>

#include <string_view>
#include <utility>

#include "core/util/quoting.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"

namespace quorate {
namespace {

template <typename Text>
std::string listed(const std::vector<std::size_t>& places, const char* separator, Text text_of) {
  std::string list;
  for (const std::size_t place : places) list += (list.empty() ? "" : separator) + text_of(place);
  return list;
}

std::string key_column(std::size_t place) {
  return "k" + std::to_string(place);
}

// It is created under its own name and then renamed, because its constraints may use that name.
void create_twin(SQLite::Database& database, const std::string& table, const std::string& twin) {
  // SQLite stores every definition with these words, in this spelling.
  constexpr std::string_view kCreate = "CREATE TABLE ";
  SQLite::Statement find(database,
                         "SELECT sql FROM main.sqlite_schema WHERE type = 'table' AND name = ?");
  find.bind(1, table);
  find.executeStep();
  const std::string sql = find.getColumn(0).getString();
  find.reset();
  database.exec("CREATE TEMP TABLE " + sql.substr(kCreate.size()));
  database.exec("ALTER TABLE temp." + quoted_name(table) + " RENAME TO " + twin);
}

}  // namespace

PastTable::PastTable(SQLite::Database& database, const ListedTable& table)
    : layout_(describe_for_history(database, table).layout),
      former_(quoted_name(table.name + " (former rows)")),
      changed_(quoted_name(table.name + " (changed keys)")) {
  const std::vector<HistoryColumn>& columns = layout_->columns;
  key_ = columns.back().is_row_id ? std::vector{columns.size() - 1} : key_of(*layout_, {});
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (!columns[i].is_generated) written_.push_back(i);
  }
  create_twin(database, table.name, former_);
  database.exec("CREATE TEMP TABLE " + changed_ + " (" + listed(key_, ", ", key_column) +
                ", PRIMARY KEY (" + listed(key_, ", ", key_column) + ")) WITHOUT ROWID");
  const auto placeholder = [](std::size_t) { return std::string("?"); };
  const auto column = [&columns](std::size_t place) { return quoted_name(columns[place].name); };
  add_key_.emplace(database.getHandle(), "INSERT OR IGNORE INTO temp." + changed_ + " VALUES (" +
                                             listed(key_, ", ", placeholder) + ")");
  // Rows can conflict only if they are of an earlier definition, and are then never shown.
  add_row_.emplace(database.getHandle(), "INSERT OR IGNORE INTO temp." + former_ + " (" +
                                             listed(written_, ", ", column) + ") VALUES (" +
                                             listed(written_, ", ", placeholder) + ")");
}

void PastTable::hide_present(SQLite::Database& database) const {
  const std::vector<HistoryColumn>& columns = layout_->columns;
  const std::string row_id = quoted_name(columns.back().name);
  const std::string all = columns.back().is_row_id ? "*, " + row_id + " AS " + row_id : "*";
  // Without the column's affinity, the comparison can use the index of the keys.
  const auto is_same = [&columns](std::size_t place) {
    return "changed." + key_column(place) + " = +present." + quoted_name(columns[place].name);
  };
  database.exec("CREATE TEMP VIEW " + quoted_name(name()) + " AS SELECT " + all + " FROM main." +
                quoted_name(name()) + " AS present WHERE NOT EXISTS (SELECT 1 FROM temp." +
                changed_ + " AS changed WHERE " + listed(key_, " AND ", is_same) +
                ") UNION ALL SELECT " + all + " FROM temp." + former_);
}

bool PastTable::has_layout(const std::shared_ptr<const HistoryTable>& layout) {
  // Keeping the equal one spares the comparison for the other rows of its block.
  if (layout != layout_ && *layout == *layout_) layout_ = layout;
  return layout == layout_;
}

bool PastTable::note_key(const RowImage& row) {
  int position = 0;
  for (const std::size_t place : key_) add_key_->bind(++position, row.at(place));
  add_key_->run();
  return sqlite3_changes(sqlite3_db_handle(add_key_->handle())) != 0;
}

void PastTable::note_change(const RowImage& before, const RowImage& after) {
  if (!before.empty() && note_key(before)) {
    int position = 0;
    for (const std::size_t place : written_) add_row_->bind(++position, before.at(place));
    add_row_->run();
  }
  if (!after.empty()) note_key(after);
}

}  // namespace quorate
