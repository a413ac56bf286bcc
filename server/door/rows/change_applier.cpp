#include "server/door/rows/change_applier.hpp"

#include <sqlite3.h>

#include <utility>

#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/schema/schema.hpp"
#include "server/door/rows/inexact_key.hpp"

namespace quorate {
namespace {

// Maximum number of compiled UPDATE statements for a table, one for each set of columns.
constexpr std::size_t kMaxUpdates = 64;

void bind_key(RawStatement& statement, const Change& change) {
  for (std::size_t i = 0; i < change.key.size(); ++i)
    statement.bind(static_cast<int>(i) + 1, change.key[i]);
}

}  // namespace

ChangeApplier::ChangeApplier(SQLite::Database& database) : database_(database), shapes_(database) {
  sqlite3* const handle = database.getHandle();
  sqlite3_db_config(handle, SQLITE_DBCONFIG_ENABLE_TRIGGER, 0, nullptr);
  sqlite3_db_config(handle, SQLITE_DBCONFIG_ENABLE_FKEY, 0, nullptr);
  database.exec("PRAGMA ignore_check_constraints = ON");
}

void ChangeApplier::begin() {
  if (std::exchange(has_definitions_, false)) forget_schema();
  has_made_room_ = false;
  skips_rows_ = false;
  has_other_schema_ = false;
}

void ChangeApplier::forget_schema() {
  tables_.clear();
  shapes_.forget();
  table_ = nullptr;
  set_sequence_.reset();
}

ChangeApplier::Table* ChangeApplier::find_table(std::string_view name) {
  auto found = tables_.find(name);
  if (found == tables_.end()) {
    const TableShape* shape = shapes_.find(std::string(name));
    if (shape == nullptr) return nullptr;
    found = tables_.try_emplace(std::string(name)).first;
    found->second.shape = shape;
  }
  return &found->second;
}

Result<void> ChangeApplier::apply(std::string_view changes) {
  ChangesReader reader(changes);
  table_ = nullptr;
  while (reader.next()) {
    if (auto applied = apply(reader.change()); !applied) return applied;
  }
  if (reader.failed()) return fail(ErrorCode::corrupt, "The changes of a log entry are damaged.");
  return {};
}

Result<void> ChangeApplier::apply(const Change& change) {
  switch (change.kind) {
    case ChangeKind::schema:
      has_other_schema_ |= change.former != schema_hash(database_);
      return {};
    case ChangeKind::definition: define(std::string(change.text)); return {};
    case ChangeKind::table:
      table_ = find_table(change.text);
      skips_rows_ = table_ == nullptr || table_->shape->key_values() != change.key.size() ||
                    table_->shape->columns.size() != change.row.size();
      return {};
    case ChangeKind::sequence: put_sequence(change); return {};
    default: break;
  }
  if (skips_rows_) return {};
  if (table_ == nullptr)
    return fail(ErrorCode::corrupt, "The changes of a log entry name no table.");
  try {
    write_row(change);
  } catch (const SQLite::Exception& failure) {
    if (failure.getExtendedErrorCode() != SQLITE_CORRUPT_INDEX) throw;
    // The index may be the same on all nodes, and then none of them could ever apply this entry.
    database_.exec("REINDEX main." + quoted_name(table_->shape->name));
    write_row(change);
  }
  return {};
}

void ChangeApplier::write_row(const Change& change) {
  switch (change.kind) {
    case ChangeKind::insert: insert(*table_, change); break;
    case ChangeKind::replace: replace(*table_, change); break;
    case ChangeKind::update: update(*table_, change); break;
    case ChangeKind::clear: clear(*table_, change); break;
    default: remove(*table_, change);
  }
}

void ChangeApplier::define(const std::string& sql) {
  // Set this even if the definition fails, because it is then rolled back.
  has_definitions_ = true;
  try {
    // A virtual table renames the shadow tables that it remembers. Make it look again, because the
    // leader's may have created more.
    if (is_alter_table(sql)) database_.exec("PRAGMA writable_schema = RESET");
    database_.exec(sql);
  } catch (const SQLite::Exception& failure) {
    if (!has_other_schema_ || is_database_failure(to_error(failure).code)) throw;
  }
  forget_schema();
}

std::string ChangeApplier::insert_sql(const TableShape& shape, const char* verb) const {
  std::string names = shape.row_id;
  if (!names.empty() && !shape.columns.empty()) names += ", ";
  names += shape.column_list();
  std::string marks;
  const std::size_t values = shape.columns.size() + (shape.row_id.empty() ? 0 : 1);
  for (std::size_t i = 0; i < values; ++i) marks += i == 0 ? "?" : ", ?";
  return std::string(verb) + " INTO main." + quoted_name(shape.name) + " (" + names + ") VALUES (" +
         marks + ")";
}

void ChangeApplier::bind_row(const TableShape& shape, RawStatement& statement,
                             const Change& change) {
  int position = 1;
  if (!shape.row_id.empty()) statement.bind(position++, change.key[0]);
  for (const ValueView& value : change.row) statement.bind(position++, value);
}

// A conflicting row is either changed by the same log entry, or does not exist on the leader.
void ChangeApplier::insert(Table& table, const Change& change) {
  if (!table.insert)
    table.insert.emplace(database_.getHandle(), insert_sql(*table.shape, "INSERT OR ABORT"));
  bind_row(*table.shape, *table.insert, change);
  const int code = sqlite3_step(table.insert->handle());
  table.insert->reset();
  if (code == SQLITE_DONE) return;
  if ((code & 0xff) != SQLITE_CONSTRAINT) throw SQLite::Exception(database_.getHandle(), code);
  replace(table, change);
}

void ChangeApplier::replace(Table& table, const Change& change) {
  const bool has_own =
      change.kind == ChangeKind::replace && !compare(table, change) && is_there(table, change);
  has_made_room_ = true;
  if (!table.replace)
    table.replace.emplace(database_.getHandle(), insert_sql(*table.shape, "REPLACE"));
  bind_row(*table.shape, *table.replace, change);
  if (has_own) bind_unchanged(table, change);
  table.replace->run();
}

// The row differs from the leader's. Columns that the change does not touch keep their local
// values.
void ChangeApplier::bind_unchanged(Table& table, const Change& change) {
  bind_key(*table.get, change);
  table.get->step();
  const int offset = table.shape->row_id.empty() ? 1 : 2;
  for (std::size_t i = 0; i < table.shape->columns.size(); ++i) {
    if ((change.changed & TableShape::bit(i)) != 0) continue;
    const int position = static_cast<int>(i) + offset;
    sqlite3_bind_value(table.replace->handle(), position,
                       sqlite3_column_value(table.get->handle(), static_cast<int>(i)));
  }
  table.get->reset();
}

void ChangeApplier::update(Table& table, const Change& change) {
  auto statement = table.updates.find(change.places);
  const TableShape& shape = *table.shape;
  if (statement == table.updates.end()) {
    if (table.updates.size() >= kMaxUpdates) table.updates.clear();
    std::string set;
    for (std::size_t i = 0; i < change.places.size(); ++i) {
      set += (i == 0 ? "" : ", ") + quoted_name(shape.columns[change.places[i]].name) + " = ?" +
             std::to_string(change.key.size() + i + 1);
    }
    const std::string sql = "UPDATE OR REPLACE main." + quoted_name(shape.name) + " SET " + set +
                            " WHERE " + shape.where_key();
    statement =
        table.updates.emplace(change.places, RawStatement(database_.getHandle(), sql)).first;
  }
  bind_key(statement->second, change);
  for (std::size_t i = 0; i < change.row.size(); ++i)
    statement->second.bind(static_cast<int>(change.key.size() + i) + 1, change.row[i]);
  statement->second.run();
}

void ChangeApplier::remove(Table& table, const Change& change) {
  if (!table.remove) {
    const TableShape& shape = *table.shape;
    table.remove.emplace(database_.getHandle(), "DELETE FROM main." + quoted_name(shape.name) +
                                                    " WHERE " + shape.where_key());
  }
  bind_key(*table.remove, change);
  table.remove->run();
}

void ChangeApplier::clear(const Table& table, const Change& change) {
  const TableShape& shape = *table.shape;
  RawStatement statement(database_.getHandle(), "DELETE FROM main." + quoted_name(shape.name) +
                                                    " WHERE " + where_near(shape, change.key));
  bind_near(statement, shape, change.key);
  statement.run();
}

// Also sets row_hash_.
bool ChangeApplier::is_there(Table& table, const Change& change) {
  const TableShape& shape = *table.shape;
  if (!table.get) {
    const std::string columns = shape.columns.empty() ? "NULL" : shape.column_list();
    table.get.emplace(database_.getHandle(), "SELECT " + columns + " FROM main." +
                                                 quoted_name(shape.name) + " WHERE " +
                                                 shape.where_key());
  }
  bind_key(*table.get, change);
  const bool is_found = table.get->step();
  for (std::size_t i = 0; is_found && i < shape.columns.size(); ++i)
    hash_.add(shape.columns[i], table.get->column(static_cast<int>(i)));
  row_hash_ = hash_.finish();
  table.get->reset();
  return is_found;
}

bool ChangeApplier::compare(Table& table, const Change& change) {
  if (change.former == 0) return true;
  const bool is_found = is_there(table, change);
  return is_found ? row_hash_ == change.former : has_made_room_;
}

// SQLite has already raised the number while the rows were inserted, but perhaps not as far as on
// the leader.
void ChangeApplier::put_sequence(const Change& change) {
  table_ = nullptr;
  skips_rows_ = false;
  sqlite3* const handle = database_.getHandle();
  if (!set_sequence_) {
    set_sequence_.emplace(handle, "UPDATE main.sqlite_sequence SET seq = ?2 WHERE name IS ?1");
    add_sequence_.emplace(handle, "INSERT INTO main.sqlite_sequence (name, seq) VALUES (?1, ?2)");
    remove_sequence_.emplace(handle, "DELETE FROM main.sqlite_sequence WHERE name IS ?1");
  }
  const auto run_with = [&](RawStatement& statement, const ValueView* value) {
    statement.bind(1, change.key[0]);
    if (value != nullptr) statement.bind(2, *value);
    statement.run();
    return sqlite3_changes(handle);
  };
  if (change.row.size() == 1 && run_with(*set_sequence_, change.row.data()) == 1) return;
  run_with(*remove_sequence_, nullptr);
  for (const ValueView& value : change.row) run_with(*add_sequence_, &value);
}

}  // namespace quorate
