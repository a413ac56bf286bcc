#include "server/door/rows/table_shape.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/schema/indexes.hpp"
#include "engines/sqlite/schema/table_list.hpp"
#include "engines/sqlite/values/affinity.hpp"
#include "server/door/rows/row_hash.hpp"

namespace quorate {
namespace {

// Maximum number of columns in a statement, including the rowid.
constexpr std::size_t kMaxColumns = 2'000;

// Takes the key of a WITHOUT ROWID table from its index.
void describe_key(SQLite::Database& database, TableShape& shape, const std::string& index) {
  SQLite::Statement info = pragma(database, "index_xinfo", index);
  while (info.executeStep()) {
    // Stored in the index, but not part of its key.
    if (info.getColumn(5).getInt() == 0) continue;
    // It is always found, because keys are never generated.
    const auto column =
        std::ranges::find(shape.columns, info.getColumn(1).getInt(), &ColumnShape::declared);
    shape.key.push_back(static_cast<std::size_t>(column - shape.columns.begin()));
    shape.collations.push_back(info.getColumn(4).getString());
  }
}

}  // namespace

// If a key column compares 'a' equal to 'A', it is also compared exactly, so that the key 'a' does
// not find a row 'A' that has taken its place.
std::string TableShape::where_key_value(std::size_t place) const {
  const std::string equals =
      quoted_name(columns[key[place]].name) + " = ?" + std::to_string(place + 1) + " COLLATE ";
  const std::string where = equals + quoted_name(collations[place]);
  return equal_ignoring_case(collations[place], "BINARY") ? where
                                                          : where + " AND " + equals + "BINARY";
}

std::string TableShape::where_key() const {
  if (!row_id.empty()) return row_id + " = ?1";
  std::string where;
  for (std::size_t i = 0; i < key.size(); ++i)
    where += (i == 0 ? "" : " AND ") + where_key_value(i);
  return where;
}

std::string TableShape::column_list() const {
  std::string list;
  for (const ColumnShape& column : columns)
    list += (list.empty() ? "" : ", ") + quoted_name(column.name);
  return list;
}

const TableShape* TableShapes::find(const std::string& table) {
  const auto known = shapes_.find(table);
  if (known != shapes_.end()) return known->second.get();
  return shapes_.emplace(table, describe(table)).first->second.get();
}

std::unique_ptr<TableShape> TableShapes::describe(const std::string& table) {
  auto shape = std::make_unique<TableShape>();
  const std::optional<ListedTable> listed = find_table(database_.getHandle(), table);
  if (!listed || (listed->type != "table" && listed->type != "shadow")) return nullptr;
  shape->name = listed->name;
  const std::vector<int> key = describe_columns(*shape, listed->is_strict);
  const std::vector<ListedIndex> indexes = indexes_of(database_, table);
  const auto key_index = std::ranges::find(indexes, true, &ListedIndex::is_key);
  if (listed->without_rowid) {
    describe_key(database_, *shape, key_index->name);
    shape->row_id.clear();
  } else if (key.size() == 1 && key_index == indexes.end()) {
    // An INTEGER PRIMARY KEY is the rowid itself, and the only kind of key without an index.
    const auto alias = std::ranges::find(shape->columns, key[0], &ColumnShape::declared);
    shape->row_id = quoted_name(alias->name);
    const int alias_place = alias->declared;
    shape->columns.erase(alias);
    for (ColumnShape& column : shape->columns) column.is_reported = column.stored != alias_place;
  } else if (shape->row_id.empty() || shape->columns.size() >= kMaxColumns) {
    return nullptr;
  }
  return shape;
}

// Returns the positions of the key's columns in the table definition. Sets row_id to a name that no
// column hides.
std::vector<int> TableShapes::describe_columns(TableShape& shape, bool is_strict) {
  std::vector<int> key;
  std::vector<std::string> row_ids{"rowid", "_rowid_", "oid"};
  int stored = 0;
  SQLite::Statement info = pragma(database_, "table_xinfo", shape.name);
  while (info.executeStep()) {
    const int kind = info.getColumn(6).getInt();
    const int declared = info.getColumn(0).getInt();
    const std::string name = info.getColumn(1).getString();
    if (info.getColumn(5).getInt() != 0) key.push_back(declared);
    std::erase_if(row_ids,
                  [&](const std::string& row_id) { return equal_ignoring_case(row_id, name); });
    if (kind == kOrdinaryColumn) {
      ColumnShape column{
          .name = name,
          .declared = declared,
          .stored = stored,
          .is_real = affinity_of(info.getColumn(2).getString(), is_strict) == Affinity::real};
      if (!info.getColumn(4).isNull()) {
        column.default_bytes = value_of_default(info.getColumn(2).getString(),
                                                info.getColumn(4).getString(), is_strict);
      }
      shape.columns.push_back(std::move(column));
    }
    if (kind != kVirtualColumn) ++stored;
  }
  if (!row_ids.empty()) shape.row_id = row_ids.front();
  return key;
}

// Returns the default as SQLite shows it for rows that are older than the column. SQLite does not
// add a column with a non-constant default to a table with rows, so there are no older rows then.
std::string TableShapes::value_of_default(const std::string& type, const std::string& expression,
                                          bool is_strict) {
  if (!scratch_) scratch_.emplace(":memory:", SQLite::OPEN_READWRITE);
  const std::string column = is_strict ? type : type.empty() ? "" : quoted_name(type);
  // SQLite reports an expression without its parentheses.
  for (const std::string& value : {expression, "(" + expression + ")"}) {
    try {
      scratch_->exec(std::string("DROP TABLE IF EXISTS d; CREATE TABLE d (x ANY)") +
                     (is_strict ? " STRICT" : "") +
                     "; INSERT INTO d VALUES (1); ALTER TABLE d ADD COLUMN c " + column +
                     " DEFAULT " + value);
      std::string bytes;
      RawStatement stored(scratch_->getHandle(), "SELECT c FROM d");
      if (stored.step()) put_canonical(bytes, stored.column(0));
      return bytes;
    } catch (const SQLite::Exception&) {
      // Not constant, or only valid in parentheses.
    }
  }
  return {};
}

}  // namespace quorate
