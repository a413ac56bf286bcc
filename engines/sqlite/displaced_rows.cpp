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

void DisplacedRows::expect(const TableShape& shape, const Change& change, bool is_there) {
  const bool removes = change.kind == ChangeKind::remove || change.kind == ChangeKind::clear;
  writes_to_ = removes ? nullptr : &shape;
  own_.reset();
  // Neither stands for a row that is gone: one is new, and the other does not bring it back.
  if (change.kind == ChangeKind::insert || change.kind == ChangeKind::update) return;
  Row row(shape.name, "");
  for (const ValueView& value : change.key)
    shape.row_id.empty() ? put_canonical(row.second, value) : put_view(row.second, value);
  if (change.kind == ChangeKind::clear) {
    rows_.erase(row);
    cleared_.insert(std::move(row));
  } else if (is_there) {
    own_ = std::move(row);
  } else if (!cleared_.contains(row)) {
    rows_.extract(row);
  }
}

void DisplacedRows::on_change(void* self, sqlite3* database, int operation, const char*,
                              const char* table, long long old_id, long long) {
  auto& displaced = *static_cast<DisplacedRows*>(self);
  const TableShape* const shape = displaced.writes_to_;
  if (shape == nullptr || operation != SQLITE_DELETE || shape->name != table) return;
  std::string key;
  if (!shape->row_id.empty()) put_view(key, std::int64_t{old_id});
  for (const std::size_t column : shape->key) {
    sqlite3_value* value = nullptr;
    sqlite3_preupdate_old(database, shape->columns[column].declared, &value);
    put_canonical(key, value == nullptr ? ValueView() : view_of(value));
  }
  Row row(shape->name, std::move(key));
  if (displaced.own_ == row) return displaced.own_.reset();
  displaced.rows_.insert(std::move(row));
}

void DisplacedRows::settle() {
  writes_to_ = nullptr;
  cleared_.clear();
  if (!rows_.empty()) lost_in_ = rows_.begin()->first;
}

}  // namespace quorate
