#include "engines/sqlite/displaced_rows.hpp"

#include <sqlite3.h>

#include "engines/sqlite/raw_statement.hpp"
#include "engines/sqlite/row_hash.hpp"

namespace quorate {

DisplacedRows::DisplacedRows(sqlite3* database) : database_(database) {
  sqlite3_preupdate_hook(database_, &DisplacedRows::on_change, this);
}

DisplacedRows::~DisplacedRows() {
  sqlite3_preupdate_hook(database_, nullptr, nullptr);
}

void DisplacedRows::before(const TableShape& shape, const Change& change) {
  const bool removes = change.kind == ChangeKind::remove || change.kind == ChangeKind::clear;
  writes_to_ = removes ? nullptr : &shape;
}

void DisplacedRows::on_change(void* self, sqlite3* database, int operation, const char*,
                              const char*, long long old_id, long long) {
  auto& displaced = *static_cast<DisplacedRows*>(self);
  const TableShape* const shape = displaced.writes_to_;
  if (shape == nullptr || operation != SQLITE_DELETE) return;
  std::string key;
  if (!shape->row_id.empty()) put_view(key, std::int64_t{old_id});
  for (const std::size_t column : shape->key) {
    sqlite3_value* value = nullptr;
    sqlite3_preupdate_old(database, shape->columns[column].declared, &value);
    put_canonical(key, value == nullptr ? ValueView() : view_of(value));
  }
  displaced.rows_.emplace(shape->name, std::move(key));
}

void DisplacedRows::after(const TableShape& shape, const Change& change) {
  writes_to_ = nullptr;
  // Neither stands for a row that is gone: one is new, and the other does not bring it back.
  if (rows_.empty() || change.kind == ChangeKind::insert || change.kind == ChangeKind::update)
    return;
  std::pair<std::string, std::string> row(shape.name, "");
  for (const ValueView& value : change.key)
    shape.row_id.empty() ? put_canonical(row.second, value) : put_view(row.second, value);
  if (change.kind == ChangeKind::clear) {
    rows_.erase(row);
  } else {
    rows_.extract(row);
  }
}

void DisplacedRows::settle() {
  writes_to_ = nullptr;
  if (!rows_.empty()) lost_in_ = rows_.begin()->first;
}

}  // namespace quorate
