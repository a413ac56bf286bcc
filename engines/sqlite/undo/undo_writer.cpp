#include "engines/sqlite/undo/undo_writer.hpp"

#include <algorithm>
#include <utility>

#include "base/util/quoting.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate {
namespace {

std::string parameter(int number) {
  return "?" + std::to_string(number);
}

void append_item_to(std::string& list, const std::string& item, const char* separator = ", ") {
  list.append(list.empty() ? "" : separator).append(item);
}

// The columns, the added columns, and for each of those whether it has its default.
std::string selected_columns(const TableMatch& match) {
  std::string list;
  for (const TableMatch::Column& column : match.columns)
    append_item_to(list, quoted_name(column.name));
  for (const TableMatch::Added& column : match.added)
    append_item_to(list, quoted_name(column.name));
  for (const TableMatch::Added& column : match.added) {
    append_item_to(list, quoted_name(column.name) + " IS " +
                             default_expression(column.default_sql) + " COLLATE BINARY");
  }
  return list;
}

}  // namespace

bool is_about_the_row(int code) {
  constexpr int kClassMask = 0xff;
  const int kind = code & kClassMask;
  return kind == SQLITE_CONSTRAINT || kind == SQLITE_ERROR || kind == SQLITE_TOOBIG ||
         kind == SQLITE_MISMATCH;
}

bool UndoWriter::Refusal::is_taken() const {
  return code == SQLITE_CONSTRAINT_UNIQUE || code == SQLITE_CONSTRAINT_PRIMARYKEY ||
         code == SQLITE_CONSTRAINT_ROWID;
}

UndoWriter::UndoWriter(sqlite3* database, TableMatch match)
    : database_(database),
      match_(std::move(match)),
      source_("main." + quoted_name(match_.name) + " AS t"),
      row_id_parameter_(static_cast<int>(match_.columns.size()) + 1),
      key_parameter_(row_id_parameter_ + static_cast<int>(match_.added.size()) + 1) {
  std::string assignments;
  int number = 0;
  for (const TableMatch::Column& column : match_.columns)
    append_item_to(assignments, quoted_name(column.name) + " = " + parameter(++number));
  if (const std::string& id = match_.row_id; !id.empty())
    append_item_to(assignments, id + " = ifnull(" + parameter(row_id_parameter_) + ", " + id + ")");
  select_.sql = "SELECT " + selected_columns(match_) + " FROM " + source_ + " WHERE";
  update_.sql = "UPDATE OR ABORT " + source_ + " SET " + assignments + " WHERE";
  remove_.sql = "DELETE FROM " + source_ + " WHERE";
}

bool UndoWriter::is_keyed_by_hidden_id(const RowImage& row) const {
  if (!match_.recorded->columns.back().is_row_id) return false;
  bool has_key = false;
  for (const TableMatch::Column& column : match_.columns) {
    if (column.key_collation.empty()) continue;
    if (std::holds_alternative<Null>(row[column.place])) return true;
    has_key = true;
  }
  return !has_key;
}

RawStatement& UndoWriter::at_row(RowStatement& statement, const RowImage& row) {
  const bool is_by_row_id = is_keyed_by_hidden_id(row);
  if (is_by_row_id && match_.row_id.empty()) {
    throw ThrownError({.code = ErrorCode::precondition_failed,
                       .message = "The rows of " + match_.name +
                                  " have no key, and its columns hide the row id."});
  }
  std::optional<RawStatement>& form = statement.forms[is_by_row_id ? 1 : 0];
  if (!form) {
    std::string terms;
    int number = key_parameter_;
    for (const TableMatch::Column& column : match_.columns) {
      if (column.key_collation.empty()) continue;
      append_item_to(terms,
                     "t." + quoted_name(column.name) + " = " + parameter(number++) + " COLLATE " +
                         quoted_name(column.key_collation),
                     " AND ");
    }
    if (is_by_row_id) terms = "t." + match_.row_id + " = " + parameter(key_parameter_);
    form.emplace(database_, statement.sql + " " + terms);
  }
  form->reset();
  int number = key_parameter_;
  if (is_by_row_id) form->bind(number, row.back());
  for (const TableMatch::Column& column : match_.columns) {
    if (!is_by_row_id && !column.key_collation.empty()) form->bind(number++, row[column.place]);
  }
  return *form;
}

std::optional<RowConflict> UndoWriter::compare(const RowImage& row, bool is_whole) {
  RawStatement& found = at_row(select_, row);
  if (!found.step()) return RowConflict{"gone", "The row was deleted since, or has another key."};
  std::string differing;
  int place = 0;
  for (const TableMatch::Column& column : match_.columns) {
    if (found.column(place++) != row[column.place]) append_item_to(differing, column.name);
  }
  place += static_cast<int>(match_.added.size());
  for (const TableMatch::Added& column : match_.added) {
    const bool has_default = sqlite3_column_int(found.handle(), place++) != 0;
    if (is_whole && !has_default) append_item_to(differing, column.name);
  }
  found.reset();
  if (differing.empty()) return std::nullopt;
  return RowConflict{"changed", "The row has changed since, in: " + differing + "."};
}

bool UndoWriter::has_key_of(const RowImage& row) {
  RawStatement& found = at_row(select_, row);
  const bool has_row = found.step();
  found.reset();
  return has_row;
}

std::string UndoWriter::added_values(const RowImage& row) {
  std::string values;
  if (match_.added.empty()) return values;
  RawStatement& found = at_row(select_, row);
  if (!found.step()) return values;
  for (std::size_t i = 0; i < match_.added.size(); ++i)
    put_view(values, found.column(static_cast<int>(match_.columns.size() + i)));
  found.reset();
  return values;
}

std::string UndoWriter::insert_sql(bool has_added) const {
  std::string names;
  std::string values;
  const auto add = [&](const std::string& name, int number) {
    append_item_to(names, name);
    append_item_to(values, parameter(number));
  };
  int number = 0;
  for (const TableMatch::Column& column : match_.columns) add(quoted_name(column.name), ++number);
  if (!match_.row_id.empty()) add(match_.row_id, row_id_parameter_);
  number = row_id_parameter_;
  for (const TableMatch::Added& column : match_.added) {
    if (has_added) add(quoted_name(column.name), ++number);
  }
  return "INSERT OR ABORT INTO " + source_ + " (" + names + ") VALUES (" + values + ")";
}

void UndoWriter::bind_columns(RawStatement& statement, const RowImage& row) const {
  int number = 0;
  for (const TableMatch::Column& column : match_.columns)
    statement.bind(++number, row[column.place]);
}

std::optional<UndoWriter::Refusal> UndoWriter::write(RawStatement& statement) {
  const int code = sqlite3_step(statement.handle());
  if (code != SQLITE_DONE && !is_about_the_row(code)) throw SQLite::Exception(database_, code);
  std::optional<Refusal> refusal;
  if (code != SQLITE_DONE) refusal = {.code = code, .message = sqlite3_errmsg(database_)};
  statement.reset();
  return refusal;
}

std::optional<UndoWriter::Refusal> UndoWriter::insert(const RowImage& row, std::string_view added,
                                                      RowId row_id) {
  std::optional<RawStatement>& statement = inserts_[added.empty() ? 0 : 1];
  if (!statement) statement.emplace(database_, insert_sql(!added.empty()));
  bind_columns(*statement, row);
  int number = row_id_parameter_;
  if (!match_.row_id.empty())
    statement->bind(number, row_id == RowId::recorded ? row.back() : ValueView());
  for (ValueView value; value_bytes::take(added, value);) statement->bind(++number, value);
  return write(*statement);
}

std::optional<UndoWriter::Refusal> UndoWriter::update(const RowImage& from, const RowImage& to) {
  RawStatement& statement = at_row(update_, from);
  bind_columns(statement, to);
  // VACUUM may have given the row another id since, which it then keeps.
  const bool sets_id = from.back() != to.back() || is_keyed_by_hidden_id(to);
  if (!match_.row_id.empty()) statement.bind(row_id_parameter_, sets_id ? to.back() : ValueView());
  return write(statement);
}

void UndoWriter::remove(const RowImage& row) {
  at_row(remove_, row).run();
}

}  // namespace quorate
