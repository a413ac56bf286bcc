// The part of ChangeCapture that looks up tables and captures schema changes. Unlike the hooks, it
// may use the connection.
#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>

#include "engines/sqlite/change_capture.hpp"
#include "engines/sqlite/pragmas.hpp"
#include "engines/sqlite/schema.hpp"
#include "engines/sqlite/table_list.hpp"

namespace quorate {
namespace {

// Size of the parts that are written before take() is called.
constexpr std::size_t kPartBytes = 4UL * 1024 * 1024;
}  // namespace

void ChangeCapture::look_up(const std::string& table) {
  if (const TableShape* shape = shapes_.find(table); shape != nullptr) {
    Table& found = table_named(shape->name);
    found.shape = shape;
    return look_for_last_row_id(found);
  }
  // A virtual table writes to its shadow tables.
  for (const ListedTable& each : list_tables(database_.getHandle())) {
    if (each.type != "shadow" || sqlite3_stricmp(each.owner.c_str(), table.c_str()) != 0) continue;
    if (const TableShape* shape = shapes_.find(each.name)) table_named(each.name).shape = shape;
  }
}

void ChangeCapture::expect(const std::vector<std::string>& tables, KnownWrites& known) {
  if (known.schema_version != schema_version_) {
    for (const std::string& table : tables) {
      if (!expected_.contains(table)) {
        look_up(table);
        expected_.emplace(table, resolutions_in_schema(table));
      }
      known.resolutions |= expected_.at(table);
    }
    known.may_miscompute = may_miscompute(tables);
    known.schema_version = schema_version_;
  }
  must_be_applied_ |= known.may_miscompute;
  watch_statement(tables, known.resolutions);
}

std::set<std::string> ChangeCapture::look_up_real_tables() {
  const std::int64_t cookie = schema_cookie();
  std::set<std::string> names;
  SQLite::Statement list(
      database_, "SELECT name FROM main.sqlite_schema WHERE type = 'table' AND rootpage > 0");
  while (list.executeStep()) names.insert(list.getColumn(0).getString());
  schema_cookie_ = cookie;
  return names;
}

std::int64_t ChangeCapture::schema_cookie() {
  if (!read_schema_cookie_)
    read_schema_cookie_.emplace(database_.getHandle(), "PRAGMA main.schema_version");
  read_schema_cookie_->step();
  const std::int64_t cookie = std::get<std::int64_t>(read_schema_cookie_->column(0));
  read_schema_cookie_->reset();
  return cookie;
}

void ChangeCapture::write_all() {
  while (!write_rows(kPartBytes)) end_part();
}

void ChangeCapture::end_part() {
  parts_.push(writer_.take());
  named_table_ = nullptr;
}

void ChangeCapture::before_definition() {
  write_all();
  write_sequences();
  if (!std::exchange(has_schema_, true)) writer_.schema(schema_hash(database_));
}

// Writes the definition of a table as stored in the schema.
void ChangeCapture::write_definition(const std::string& table) {
  SQLite::Statement definition(
      database_, "SELECT sql FROM main.sqlite_schema WHERE type = 'table' AND name = ?");
  definition.bind(1, table);
  if (definition.executeStep()) writer_.definition(definition.getColumn(0).getString());
  named_table_ = nullptr;
  is_ahead_ = true;
}

void ChangeCapture::note_new_tables() {
  if (schema_cookie() == schema_cookie_) return;
  std::set<std::string> tables = look_up_real_tables();
  for (const std::string& table : tables) {
    if (!real_tables_.contains(table)) write_definition(table);
  }
  real_tables_ = std::move(tables);
}

// A definition has the same effect on the table that it creates or drops wherever it is applied, so
// that table's touches are discarded. Rows that it changes in other tables, through foreign keys,
// are read back like all others.
void ChangeCapture::define(const std::string& sql, const std::string& created_from_select) {
  is_ahead_ = true;
  const std::set<std::string> tables_before = std::exchange(real_tables_, look_up_real_tables());
  ++schema_version_;
  shapes_.forget();
  expected_.clear();
  last_table_ = nullptr;
  named_table_ = nullptr;
  std::erase_if(touched_, [&](const Table* table) {
    return !tables_before.contains(*table->name) || !real_tables_.contains(*table->name);
  });
  std::erase_if(tables_, [&](const auto& table) {
    return std::ranges::find(touched_, &table.second) == touched_.end();
  });
  for (Table* table : touched_) {
    table->shape = shapes_.find(*table->name);
    table->get.reset();
    table->scan.reset();
  }
  sequences_.set_exists(real_tables_.contains("sqlite_sequence"));
  if (created_from_select.empty()) {
    writer_.definition(sql);
    // DROP TABLE may run triggers here, by way of foreign keys, but does not where it is applied.
    return write_sequences();
  }

  const auto name = std::ranges::find_if(real_tables_, [&](const std::string& table) {
    return sqlite3_stricmp(table.c_str(), created_from_select.c_str()) == 0;
  });
  if (name == real_tables_.end()) return;
  write_definition(*name);
  Table& created = table_named(*name);
  created.shape = shapes_.find(*name);
  if (created.shape == nullptr) return;
  RawStatement rows(database_.getHandle(),
                    "SELECT " + created.shape->row_id + " FROM main." + quoted(*name));
  while (rows.step())
    touch(created, std::get<std::int64_t>(rows.column(0)), kAbsent, TableShape::kAllColumns);
}

ChangeCapture::Mark ChangeCapture::mark() {
  write_all();
  write_sequences();
  return {
      .parts = parts_.size(), .bytes = writer_.bytes().size(), .schema_cookie = schema_cookie()};
}

void ChangeCapture::undo_to(const Mark& mark) {
  forget_touches();
  // It may have been cut off.
  has_schema_ = false;
  if (parts_.size() > mark.parts) writer_.bytes() = parts_.cut(mark.parts);
  writer_.bytes().resize(mark.bytes);
  forget_schema();
}

// Precondition: no rows are touched.
void ChangeCapture::forget_schema() {
  ++schema_version_;
  shapes_.forget();
  expected_.clear();
  tables_.clear();
  last_table_ = nullptr;
  named_table_ = nullptr;
  real_tables_ = look_up_real_tables();
  sequences_.begin(real_tables_.contains("sqlite_sequence"));
}

}  // namespace quorate
