// The part of ChangeCapture that writes the current content of the touched rows.
#include <SQLiteCpp/Exception.h>

#include <bit>
#include <utility>

#include "engines/sqlite/change_capture.hpp"
#include "engines/sqlite/inexact_key.hpp"
#include "engines/sqlite/pragmas.hpp"

namespace quorate {
namespace {

// Runs of up to this many rows are read one by one.
constexpr std::size_t kShortRun = 3;
// Maximum number of rows that are read with one statement.
constexpr std::size_t kLongRun = 1'000;

std::string select_rows(const TableShape& shape) {
  const char* comma = shape.row_id.empty() || shape.columns.empty() ? "" : ", ";
  return "SELECT " + shape.row_id + comma + shape.column_list() + " FROM main." +
         quoted(shape.name) + " WHERE ";
}

}  // namespace

ChangesPart ChangeCapture::take(std::size_t max_bytes) {
  is_sealed_ = true;
  if (parts_.empty()) {
    const bool is_last = write_rows(max_bytes);
    if (is_last) write_sequences();
    named_table_ = nullptr;
    return {.bytes = writer_.take(), .is_last = is_last};
  }
  return {.bytes = parts_.pop()};
}

// Writes rows until the part is full. Returns true if all rows have been written.
bool ChangeCapture::write_rows(std::size_t max_bytes) {
  while (!touched_.empty()) {
    Table& table = *touched_.front();
    if (next_touch_ == 0) {
      if (table.shape == nullptr) {
        table.shape = shapes_.find(*table.name);
        // The hook needs the shape of a WITHOUT ROWID table to capture its keys.
        if (table.shape != nullptr && table.shape->row_id.empty())
          throw SQLite::Exception("Rows of the table " + *table.name + " have changed unseen",
                                  SQLITE_INTERNAL);
      }
      merge_touches(table);
    }
    while (table.shape != nullptr && next_touch_ < table.touches.size()) {
      if (writer_.bytes().size() >= max_bytes) return false;
      next_touch_ += write_run(table, next_touch_, max_bytes);
    }
    next_touch_ = 0;
    release(table);
    touched_.erase(touched_.begin());
  }
  memory_.release();
  return true;
}

// Writes all rows of a WITHOUT ROWID table that have this key, or may have it (inexact_key.hpp).
// Ignores what was there before, because another key may stand for the same rows.
void ChangeCapture::write_near(const Table& table, const Touch& touch) {
  const TableShape& shape = *table.shape;
  std::vector<ValueView> key(shape.key.size());
  std::string_view bytes = key_at(table.keys, touch.key);
  for (ValueView& value : key) value_bytes::take(bytes, value);
  name_table(table);
  writer_.clear();
  write_key(table, touch);
  RawStatement rows(database_.getHandle(), select_rows(shape) + where_near(shape, key));
  bind_near(rows, shape, key);
  while (rows.step())
    write_found(table, {.former = kUnknown, .changed = TableShape::kAllColumns}, rows);
}

// Writes one row, or a run of rows with consecutive rowids until the part is full. Returns the
// number of rows.
std::size_t ChangeCapture::write_run(Table& table, std::size_t first, std::size_t max_bytes) {
  const TableShape& shape = *table.shape;
  const bool has_row_id = !shape.row_id.empty();
  const std::vector<Touch>& touches = table.touches;
  if (table.has_inexact_keys) {
    write_near(table, touches[first]);
    return 1;
  }
  std::size_t end = first + 1;
  while (has_row_id && end < touches.size() && end - first < kLongRun &&
         touches[end].key == touches[end - 1].key + 1)
    ++end;
  if (end - first <= kShortRun) {
    if (!table.get)
      table.get.emplace(database_.getHandle(), select_rows(shape) + shape.where_key());
    if (has_row_id) {
      table.get->bind(1, touches[first].key);
    } else {
      std::string_view key = key_at(table.keys, touches[first].key);
      ValueView value;
      for (int i = 1; value_bytes::take(key, value); ++i) table.get->bind(i, value);
    }
    if (table.get->step()) {
      write_found(table, touches[first], *table.get);
    } else {
      write_missing(table, touches[first]);
    }
    table.get->reset();
    return 1;
  }
  if (!table.scan)
    table.scan.emplace(database_.getHandle(), select_rows(shape) + shape.row_id +
                                                  " BETWEEN ?1 AND ?2 ORDER BY " + shape.row_id);
  table.scan->bind(1, touches[first].key);
  table.scan->bind(2, touches[end - 1].key);
  bool has_row = table.scan->step();
  std::size_t i = first;
  for (; i < end && writer_.bytes().size() < max_bytes; ++i) {
    if (has_row && std::get<std::int64_t>(table.scan->column(0)) == touches[i].key) {
      write_found(table, touches[i], *table.scan);
      has_row = table.scan->step();
    } else {
      write_missing(table, touches[i]);
    }
  }
  table.scan->reset();
  return i - first;
}

void ChangeCapture::name_table(const Table& table) {
  if (std::exchange(named_table_, &table) == &table) return;
  writer_.table(table.shape->name, table.shape->key_values(), table.shape->columns.size());
  if (table.shape->is_autoincrement) sequences_.note_rows(table.shape->name);
}

void ChangeCapture::write_key(const Table& table, const Touch& touch) {
  if (table.shape->row_id.empty()) {
    writer_.bytes() += key_at(table.keys, touch.key);
  } else {
    value_bytes::put(writer_.bytes(), touch.key);
  }
}

void ChangeCapture::write_missing(const Table& table, const Touch& touch) {
  if (touch.former == kAbsent) return;
  name_table(table);
  writer_.remove(touch.former);
  write_key(table, touch);
}

void ChangeCapture::write_found(const Table& table, const Touch& touch, RawStatement& row) {
  const TableShape& shape = *table.shape;
  if (touch.changed == 0) return;
  name_table(table);
  const int offset = shape.row_id.empty() ? 0 : 1;
  std::string& bytes = writer_.bytes();
  const auto put_value = [&](std::size_t column) {
    put_view(bytes, row.column(static_cast<int>(column) + offset));
  };
  const auto put_key = [&] {
    if (offset != 0) return value_bytes::put(bytes, touch.key);
    for (const std::size_t column : shape.key) put_value(column);
  };
  const bool is_whole = touch.former == kAbsent || touch.changed == TableShape::kAllColumns ||
                        (touch.changed & shape.unique) != 0;
  if (!is_whole) {
    writer_.update(touch.former, static_cast<std::size_t>(std::popcount(touch.changed)));
    put_key();
    for (std::uint64_t left = touch.changed; left != 0; left &= left - 1) {
      const auto column = static_cast<std::size_t>(std::countr_zero(left));
      value_bytes::put_number(bytes, column);
      put_value(column);
    }
    return;
  }
  if (touch.former == kAbsent) {
    writer_.insert();
  } else {
    writer_.replace(touch.former, touch.changed);
  }
  put_key();
  for (std::size_t i = 0; i < shape.columns.size(); ++i) put_value(i);
}

void ChangeCapture::write_sequences() {
  if (!sequences_.write(writer_)) return;
  named_table_ = nullptr;
  is_ahead_ = true;
}

}  // namespace quorate
