#include "engines/sqlite/change_capture.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>
#include <cstring>
#include <limits>

#include "engines/sqlite/authorizer.hpp"
#include "engines/sqlite/inexact_key.hpp"
#include "engines/sqlite/pragmas.hpp"
#include "engines/sqlite/request_limits.hpp"

namespace quorate {
namespace {

// Up to this size in bytes, a table's list is not charged to the request and keeps its memory for
// reuse.
constexpr std::size_t kShortList = 64UL * 1024;

bool is_equal(const ValueView& one, const ValueView& other) {
  const auto* real = std::get_if<double>(&one);
  const auto* other_real = std::get_if<double>(&other);
  if (real != nullptr && other_real != nullptr)
    return std::memcmp(real, other_real, sizeof(double)) == 0;
  return one == other;
}

// Returns true if a column of a STRICT table may hold a value of this SQLite type.
bool fits(const std::string& column, int type) {
  switch (type) {
    case SQLITE_INTEGER: return column != "TEXT" && column != "BLOB";
    case SQLITE_FLOAT: return column == "REAL" || column == "ANY";
    case SQLITE_TEXT: return column == "TEXT" || column == "ANY";
    case SQLITE_BLOB: return column == "BLOB" || column == "ANY";
    default: return true;
  }
}

// Sorts touches by row and merges those of the same row. The first one knows what was there before.
template <typename Touches, typename Before>
void merge(Touches& touches, const Before& before) {
  std::ranges::sort(touches, [&before](const auto& one, const auto& other) {
    if (before(one, other)) return true;
    return !before(other, one) && one.order < other.order;
  });
  std::size_t kept = 0;
  for (std::size_t i = 1; i < touches.size(); ++i) {
    if (before(touches[kept], touches[i])) {
      touches[++kept] = touches[i];
    } else {
      touches[kept].changed |= touches[i].changed;
    }
  }
  touches.resize(std::min(touches.size(), kept + 1));
}

}  // namespace

ChangeCapture::ChangeCapture(SQLite::Database& database, RequestGuard& guard)
    : database_(database),
      shapes_(database),
      guard_(guard),
      parts_(database.getFilename()),
      sequences_(database) {
  sqlite3_preupdate_hook(database.getHandle(), &ChangeCapture::on_change, this);
  sqlite3_commit_hook(database.getHandle(), &ChangeCapture::on_commit, this);
  forget_schema();
}

ChangeCapture::~ChangeCapture() {
  sqlite3_preupdate_hook(database_.getHandle(), nullptr, nullptr);
  sqlite3_commit_hook(database_.getHandle(), nullptr, nullptr);
}

void ChangeCapture::begin() {
  forget_touches();
  if (is_ahead_) forget_schema();
  is_ahead_ = false;
  parts_.clear();
  writer_.bytes().clear();
  named_table_ = nullptr;
  is_sealed_ = must_be_applied_ = has_schema_ = false;
}

void ChangeCapture::forget_touches() {
  for (Table* table : touched_) release(*table);
  touched_.clear();
  next_touch_ = 0;
  memory_.release();
}

void ChangeCapture::release(Table& table) {
  if (table.touches.capacity() * sizeof(Touch) > kShortList) table.touches = std::vector<Touch>();
  if (table.keys.capacity() > kShortList) table.keys = std::string();
  table.touches.clear();
  table.keys.clear();
  table.has_inexact_keys = false;
  table.merge_at = kMergeTouches;
}

std::size_t ChangeCapture::memory_bytes() const {
  std::size_t bytes = 0;
  for (const Table* table : touched_)
    bytes += table->touches.capacity() * sizeof(Touch) + table->keys.capacity();
  return bytes;
}

// Returns false if the request has used up its memory. It then fails, and everything it has changed
// is rolled back.
bool ChangeCapture::has_room(std::size_t more_bytes) {
  const std::size_t bytes = memory_bytes() + more_bytes;
  return guard_.hold(memory_, bytes, bytes - std::min(bytes, memory_before_));
}

// --- Hooks. They may not use the connection, except to inspect the row. ---

int ChangeCapture::on_commit(void* self) {
  return static_cast<ChangeCapture*>(self)->must_be_applied_ ? 1 : 0;
}

void ChangeCapture::on_change(void* self, sqlite3* database, int operation, const char*,
                              const char* table, long long old_id, long long new_id) {
  // Lift the memory limit, because a value that cannot be allocated would read as NULL.
  const RequestGuard::Scope uncounted;
  ChangeCapture& capture = *static_cast<ChangeCapture*>(self);
  const std::string_view name(table);
  if (is_cluster_object(table)) return;
  // Statistics are local to each node, and sqlite_sequence is compared as a whole.
  if (name.starts_with("sqlite_")) return;
  if (capture.is_sealed_) {
    capture.must_be_applied_ = true;
    return;
  }
  capture.note(database, operation, capture.table_named(name), old_id, new_id);
}

ChangeCapture::Table& ChangeCapture::table_named(std::string_view name) {
  if (last_table_ != nullptr && *last_table_->name == name) return *last_table_;
  auto found = tables_.find(name);
  if (found == tables_.end()) {
    found = tables_.try_emplace(std::string(name)).first;
    found->second.name = &found->first;
  }
  last_table_ = &found->second;
  return *last_table_;
}

void ChangeCapture::note(sqlite3* database, int operation, Table& table, std::int64_t old_id,
                         std::int64_t new_id) {
  if (guard_.refusal()) return;
  // A statement may do without computing the index, but followers may not.
  if (table.shape != nullptr && table.shape->has_foreign_index) {
    guard_.stop(ErrorCode::sql_error,
                "The statement changes a table whose index needs another program's function or "
                "collation. Drop that index first.");
    return;
  }
  if (table.shape != nullptr && !table.shape->checked.empty() && operation != SQLITE_DELETE)
    check_types(database, *table.shape, operation);
  const bool has_former = operation != SQLITE_INSERT;
  const bool has_new = operation != SQLITE_DELETE;
  const std::uint64_t former = has_former ? former_row(database, table) : kAbsent;
  const bool has_keys = table.shape != nullptr && table.shape->row_id.empty();
  std::int64_t old_key = old_id;
  std::int64_t new_key = new_id;
  bool is_same_row = has_former && has_new && old_id == new_id;
  if (has_keys) {
    const std::size_t room = table.keys.capacity();
    if (has_former) old_key = put_key(database, table, false);
    if (has_new) new_key = put_key(database, table, true);
    is_same_row =
        has_former && has_new && key_at(table.keys, old_key) == key_at(table.keys, new_key);
    if (table.keys.capacity() > std::max(room, kShortList)) has_room(0);
  }
  watch_row(operation, sqlite3_preupdate_depth(database), table, has_keys ? 0 : new_id);
  if (is_same_row) return touch(table, old_key, former, changed_columns(database, table));
  if (has_former) touch(table, old_key, former, TableShape::kAllColumns);
  // See watch_statement().
  const std::uint64_t overwritten = resolutions_.are_mixed() ? kUnknown : kAbsent;
  if (has_new) touch(table, new_key, overwritten, TableShape::kAllColumns);
}

void ChangeCapture::check_types(sqlite3* database, const TableShape& shape, int operation) {
  const bool is_stored = operation == SQLITE_UPDATE || !shape.row_id.empty();
  // SQLite returns wrong values in this case.
  if (!is_stored && shape.has_virtual_columns) return;
  for (const CheckedColumn& column : shape.checked) {
    sqlite3_value* value = nullptr;
    sqlite3_preupdate_new(database, column.declared, &value);
    const int type = value == nullptr ? SQLITE_NULL : sqlite3_value_type(value);
    if (!fits(column.type, type))
      wrong_type_ = "The column " + shape.name + "." + column.name +
                    " of a STRICT table got a value that is no " + column.type + ".";
  }
}

// Stores the key of a row of a WITHOUT ROWID table, as the hook reports it, and returns its offset.
std::int64_t ChangeCapture::put_key(sqlite3* database, Table& table, bool is_new) {
  std::string& keys = table.keys;
  const std::size_t place = keys.size();
  std::uint32_t size = 0;
  keys.append(sizeof(size), '\0');
  for (const std::size_t column : table.shape->key) {
    const ColumnShape& each = table.shape->columns[column];
    sqlite3_value* told = nullptr;
    if (is_new) {
      sqlite3_preupdate_new(database, each.declared, &told);
    } else {
      sqlite3_preupdate_old(database, each.declared, &told);
    }
    const ValueView value = told == nullptr ? ValueView() : view_of(told);
    table.has_inexact_keys |= is_inexact(each, value);
    if (const auto* integer = std::get_if<std::int64_t>(&value)) {
      value_bytes::put(keys, *integer);
    } else {
      put_canonical(keys, value);
    }
  }
  size = static_cast<std::uint32_t>(keys.size() - place - sizeof(size));
  std::memcpy(&keys[place], &size, sizeof(size));
  return static_cast<std::int64_t>(place);
}

std::uint64_t ChangeCapture::former_row(sqlite3* database, const Table& table) {
  if (table.shape == nullptr) return kUnknown;
  const TableShape& shape = *table.shape;
  const bool has_row_id = !shape.row_id.empty();
  // SQLite returns wrong values in this case.
  if (!has_row_id && shape.has_virtual_columns) return kUnknown;
  for (const ColumnShape& column : shape.columns) {
    sqlite3_value* value = nullptr;
    sqlite3_preupdate_old(database, column.declared, &value);
    hash_.add(column, value == nullptr ? ValueView() : view_of(value));
  }
  return hash_.finish();
}

std::uint64_t ChangeCapture::changed_columns(sqlite3* database, const Table& table) {
  if (table.shape == nullptr || table.shape->has_virtual_columns) return TableShape::kAllColumns;
  std::uint64_t changed = 0;
  for (std::size_t i = 0; i < table.shape->columns.size(); ++i) {
    const ColumnShape& column = table.shape->columns[i];
    sqlite3_value* old_value = nullptr;
    sqlite3_value* new_value = nullptr;
    const bool are_told =
        sqlite3_preupdate_old(database, column.declared, &old_value) == SQLITE_OK &&
        sqlite3_preupdate_new(database, column.declared, &new_value) == SQLITE_OK;
    const int old_type = are_told ? sqlite3_value_type(old_value) : SQLITE_NULL;
    // NULL may stand for the default here, and 5.0 for 5 in a WITHOUT ROWID table.
    const bool is_ambiguous =
        (old_type == SQLITE_NULL && !column.default_bytes.empty()) ||
        (old_type == SQLITE_FLOAT && !column.is_real && table.shape->row_id.empty());
    if (!are_told || is_ambiguous || !is_equal(view_of(old_value), view_of(new_value)))
      changed |= TableShape::bit(i);
  }
  return changed;
}

void ChangeCapture::touch(Table& table, std::int64_t key, std::uint64_t former,
                          std::uint64_t changed) {
  if (table.touches.empty()) touched_.push_back(&table);
  // The vector doubles its capacity, and both blocks exist while the elements move.
  const std::size_t bytes = table.touches.size() * sizeof(Touch);
  if (table.touches.size() == table.touches.capacity() && bytes >= kShortList &&
      !has_room(2 * bytes))
    return;
  table.touches.push_back(
      {.key = key, .former = former, .changed = changed, .order = next_order_++});
  if (table.touches.size() < table.merge_at) return;
  merge_touches(table);
  table.merge_at = std::max(kMergeTouches, 2 * table.touches.size());
}

std::string_view ChangeCapture::key_at(const std::string& keys, std::int64_t place) {
  std::uint32_t size = 0;
  std::memcpy(&size, &keys[static_cast<std::size_t>(place)], sizeof(size));
  return std::string_view(keys).substr(static_cast<std::size_t>(place) + sizeof(size), size);
}

void ChangeCapture::merge_touches(Table& table) {
  if (table.shape == nullptr || !table.shape->row_id.empty()) {
    return merge(table.touches,
                 [](const Touch& one, const Touch& other) { return one.key < other.key; });
  }
  merge(table.touches, [&](const Touch& one, const Touch& other) {
    return key_at(table.keys, one.key) < key_at(table.keys, other.key);
  });
}

}  // namespace quorate
