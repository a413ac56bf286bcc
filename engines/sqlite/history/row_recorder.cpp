#include "engines/sqlite/history/row_recorder.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <ranges>

#include "core/sql/sql_lexer.hpp"
#include "core/util/quoting.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/statement_text.hpp"

namespace quorate {

void RowRecorder::begin_batch() {
  history_.discard();
  is_stale_ |= std::exchange(has_defined_, false);
}

void RowRecorder::begin_transaction() {
  history_.begin_transaction();
  is_stale_ |= has_defined_;
  savepoints_.clear();
  unrecorded_.clear();
}

void RowRecorder::keep_transaction(const Transaction& transaction) {
  std::set<std::string_view> owners;
  if (history_.has_changes()) {
    for (const std::string& table : unrecorded_) owners.insert(tables_.owner_of(table));
  }
  history_.keep_transaction(transaction.id, transaction.user, {owners.begin(), owners.end()});
}

void RowRecorder::refresh_if_stale() {
  if (!is_stale_ && settings_version_ == history_.settings_version()) return;
  tables_.refresh(database_, history_.settings());
  is_on_ = history_.settings().is_on();
  settings_version_ = history_.settings_version();
  is_stale_ = false;
}

RowRecorder::Mark RowRecorder::begin_statement() {
  failure_ = nullptr;
  refresh_if_stale();
  return mark();
}

void RowRecorder::note_row(int operation, std::string_view table, std::int64_t row_id_before,
                           std::int64_t row_id_after) noexcept {
  if (!is_on_ || failure_) return;
  try {
    if (const RecordedTable* const recorded = tables_.find(table)) {
      record(*recorded, operation, row_id_before, row_id_after);
    } else if (!unrecorded_.contains(table) && !table.starts_with("sqlite_")) {
      unrecorded_.emplace(table);
    }
  } catch (...) {
    failure_ = std::current_exception();
  }
}

void RowRecorder::record(const RecordedTable& table, int operation, std::int64_t row_id_before,
                         std::int64_t row_id_after) {
  before_.clear();
  after_.clear();
  if (operation != SQLITE_INSERT) encode(table, Image::before, row_id_before, before_);
  if (operation != SQLITE_DELETE) encode(table, Image::after, row_id_after, after_);
  // An update that leaves the row as it was is no change.
  if (before_ == after_) return;
  const RowOperation other = before_.empty() ? RowOperation::insert : RowOperation::update;
  history_.add_row(table.layout, after_.empty() ? RowOperation::remove : other, before_, after_);
}

void RowRecorder::encode(const RecordedTable& table, Image image, std::int64_t row_id,
                         std::string& out) {
  const auto value_at = image == Image::before ? sqlite3_preupdate_old : sqlite3_preupdate_new;
  for (const RecordedTable::Source& source : table.sources) {
    sqlite3_value* value = nullptr;
    const int code = value_at(database_.getHandle(), source.place, &value);
    if (code != SQLITE_OK || value == nullptr)
      throw SQLite::Exception("A row could not be recorded",
                              code == SQLITE_OK ? SQLITE_NOMEM : code);
    const ValueView view = view_of(value);
    const auto* const whole = source.is_real ? std::get_if<std::int64_t>(&view) : nullptr;
    put_view(out, whole == nullptr ? view : ValueView(static_cast<double>(*whole)));
  }
  if (table.layout->columns.back().is_row_id) value_bytes::put(out, row_id);
}

void RowRecorder::end_statement(std::string_view sql, bool is_definition) {
  if (!is_on_) return;
  if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
  if (is_definition) record_definitions();
  if (is_vacuum(sql)) record_vacuum();
  follow_savepoints(sql);
}

void RowRecorder::record_definitions() {
  has_defined_ = true;
  for (const std::string& name : tables_.refresh(database_, history_.settings())) {
    const RecordedTable* const table = tables_.find(name);
    history_.add_definition(name, table == nullptr ? std::string_view() : table->sql);
    if (table == nullptr) history_.note_gone(name);
  }
}

// VACUUM may change the row ids that are not a table's primary key.
void RowRecorder::record_vacuum() {
  for (const auto& [name, table] : tables_.all()) {
    if (std::ranges::none_of(table.layout->columns, &HistoryColumn::key_position))
      history_.add_definition(name, table.sql);
  }
}

// The statement has run, so it is well-formed, and ends with the name of its savepoint.
void RowRecorder::follow_savepoints(std::string_view sql) {
  SqlLexer lexer(sql);
  SqlToken verb = lexer.next();
  while (verb.is(";")) verb = lexer.next();
  if (!verb.is("SAVEPOINT") && !verb.is("RELEASE") && !verb.is("ROLLBACK")) return;
  std::string name;
  for (SqlToken token = lexer.next(); token && !token.is(";"); token = lexer.next())
    name = to_lower(unquoted(token.text));
  if (verb.is("SAVEPOINT")) {
    savepoints_.emplace_back(std::move(name), history_.size());
    return;
  }
  auto latest_first = savepoints_ | std::views::reverse;
  const auto found = std::ranges::find(latest_first, name, [](auto& each) { return each.first; });
  if (found == latest_first.end()) return;
  const auto depth = static_cast<std::size_t>(latest_first.end() - found);
  if (verb.is("RELEASE")) return savepoints_.resize(depth - 1);
  go_back_to({.size = found->second, .savepoints = depth});
}

void RowRecorder::go_back_to(const Mark& mark) {
  history_.cut_to(mark.size);
  savepoints_.resize(std::min(savepoints_.size(), mark.savepoints));
  is_stale_ |= has_defined_;
}

}  // namespace quorate
