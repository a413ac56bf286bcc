#include "server/door/rows/table_shape.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>
#include <initializer_list>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/schema/indexes.hpp"
#include "engines/sqlite/schema/table_list.hpp"
#include "server/door/rows/row_hash.hpp"

namespace quorate {
namespace {

// Maximum number of columns in a statement, including the rowid.
constexpr std::size_t kMaxColumns = 2'000;

// The key of an index. `places` has the index in TableShape::columns for each column that rows
// carry, and nullopt for anything else.
struct IndexKey {
  std::vector<std::optional<std::size_t>> places;
  std::vector<std::string> collations;
};

IndexKey key_of_index(SQLite::Database& database, const TableShape& shape,
                      const std::string& index) {
  IndexKey key;
  SQLite::Statement info = pragma(database, "index_xinfo", index);
  while (info.executeStep()) {
    // Stored in the index, but not part of its key.
    if (info.getColumn(5).getInt() == 0) continue;
    const int declared = info.getColumn(1).getInt();
    const auto found = std::ranges::find(shape.columns, declared, &ColumnShape::declared);
    const bool is_carried = found != shape.columns.end();
    key.places.push_back(is_carried ? std::optional<std::size_t>(found - shape.columns.begin())
                                    : std::nullopt);
    key.collations.push_back(info.getColumn(4).getString());
  }
  return key;
}

// Follows the rules in SQLite's documentation ("Determination Of Column Affinity").
bool has_real_affinity(std::string type) {
  type = to_upper(type);
  const auto has_any = [&type](std::initializer_list<const char*> parts) {
    return std::ranges::any_of(parts, [&](const char* part) { return type.contains(part); });
  };
  return has_any({"REAL", "FLOA", "DOUB"}) && !has_any({"INT", "CHAR", "CLOB", "TEXT", "BLOB"});
}

// Whether the index has an expression or a VIRTUAL column.
bool is_computed(SQLite::Database& database, const std::string& table, const std::string& index) {
  std::vector<int> columns;
  for (SQLite::Statement parts = pragma(database, "index_info", index); parts.executeStep();)
    columns.push_back(parts.getColumn("cid").getInt());
  if (std::ranges::any_of(columns, [](int column) { return column < 0; })) return true;
  for (SQLite::Statement info = pragma(database, "table_xinfo", table); info.executeStep();) {
    if (info.getColumn("hidden").getInt() == kVirtualColumn &&
        std::ranges::count(columns, info.getColumn("cid").getInt()) != 0)
      return true;
  }
  return false;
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
  const bool has_row_id = !listed->without_rowid;
  const std::vector<int> key = describe_columns(*shape, listed->is_strict);
  const std::vector<ListedIndex> indexes = indexes_of(database_, table);
  const auto key_index = std::ranges::find(indexes, true, &ListedIndex::is_key);
  if (!has_row_id) {
    const IndexKey index = key_of_index(database_, *shape, key_index->name);
    for (const auto& place : index.places)
      // Always has a value, because keys are never generated.
      shape->key.push_back(place.value_or(0));
    shape->collations = index.collations;
    shape->row_id.clear();
  } else if (key.size() == 1 && key_index == indexes.end()) {
    // An INTEGER PRIMARY KEY is the rowid itself, and the only kind of key without an index.
    const auto alias = std::ranges::find(shape->columns, key[0], &ColumnShape::declared);
    shape->row_id = quoted_name(alias->name);
    const int alias_place = alias->declared;
    shape->columns.erase(alias);
    for (ColumnShape& column : shape->columns) column.is_reported = column.stored != alias_place;
    std::erase_if(shape->checked,
                  [&](const CheckedColumn& each) { return each.stored == alias_place; });
    SQLite::Statement is_autoincrement(
        database_,
        "SELECT sql LIKE '%AUTOINCREMENT%' FROM main.sqlite_schema WHERE type "
        "= 'table' AND name = ?");
    is_autoincrement.bind(1, shape->name);
    shape->is_autoincrement =
        is_autoincrement.executeStep() && is_autoincrement.getColumn(0).getInt() != 0;
  } else if (shape->row_id.empty() || shape->columns.size() >= kMaxColumns) {
    return nullptr;
  }
  for (const ListedIndex& index : indexes) {
    shape->has_computed_index |= index.is_partial || is_computed(database_, table, index.name);
    if (!index.is_unique || (index.is_key && !has_row_id)) continue;
    for (const auto& place : key_of_index(database_, *shape, index.name).places) {
      shape->unique |=
          place && !index.is_partial ? TableShape::bit(*place) : TableShape::kAllColumns;
    }
  }
  shape->has_foreign_index = shape->has_computed_index && !can_reindex(database_, shape->name);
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
      ColumnShape column{.name = name,
                         .declared = declared,
                         .stored = stored,
                         .is_real = has_real_affinity(info.getColumn(2).getString()),
                         .is_required = info.getColumn(3).getInt() != 0};
      if (!info.getColumn(4).isNull()) {
        column.default_bytes = value_of_default(info.getColumn(2).getString(),
                                                info.getColumn(4).getString(), is_strict);
        column.has_unfit_default = is_unfit_default(column.default_bytes);
      }
      shape.columns.push_back(std::move(column));
    }
    const bool is_real = has_real_affinity(info.getColumn(2).getString());
    shape.has_generated_columns |= kind != kOrdinaryColumn;
    shape.has_real |= is_real;
    shape.has_generated_real |= is_real && kind != kOrdinaryColumn;
    shape.has_stored_number |= kind == kStoredColumn && !is_real &&
                               !equal_ignoring_case(info.getColumn(2).getString(), "TEXT");
    if (kind == kVirtualColumn) {
      shape.has_virtual_columns = true;
      continue;
    }
    if (is_strict &&
        (kind != kOrdinaryColumn || equal_ignoring_case(info.getColumn(2).getString(), "BLOB"))) {
      shape.checked.push_back({.name = name,
                               .type = info.getColumn(2).getString(),
                               .declared = declared,
                               .stored = stored});
    }
    ++stored;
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

// Must follow value_of_default(). An older row shows TEXT DEFAULT true as the integer 1, for
// example, until it is written again. An index may even get another value than a query: for a REAL
// column, an integer that has not been rounded yet.
bool TableShapes::is_unfit_default(const std::string& bytes) {
  if (bytes.empty()) return false;
  if (const int code = scratch_->tryExec("CREATE INDEX i ON d (c); UPDATE d SET x = 2");
      code != SQLITE_OK)
    return code == SQLITE_CONSTRAINT;
  if (scratch_->execAndGet("PRAGMA integrity_check").getString() != "ok") return true;
  std::string written;
  RawStatement stored(scratch_->getHandle(), "SELECT c FROM d");
  if (stored.step()) put_canonical(written, stored.column(0));
  return written != bytes;
}

}  // namespace quorate
