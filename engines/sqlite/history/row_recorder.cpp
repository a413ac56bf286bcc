#include "engines/sqlite/history/row_recorder.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/history/added_default.hpp"

namespace quorate {

void RowRecorder::begin_batch() {
  history_.discard();
  is_stale_ |= std::exchange(has_defined_, false);
}

void RowRecorder::begin_transaction() {
  history_.begin_transaction();
  is_stale_ |= has_defined_;
  unrecorded_.clear();
  new_names_.clear();
}

void RowRecorder::keep_transaction(const Transaction& transaction) {
  if (!new_names_.empty()) record_new_names();
  std::set<std::string_view> owners;
  if (history_.has_changes()) {
    for (const std::string& table : unrecorded_) owners.insert(tables_.owner_of(table));
  }
  history_.keep_transaction(transaction.id, transaction.user, {owners.begin(), owners.end()});
}

void RowRecorder::refresh_if_stale() {
  if (!is_stale_ && settings_version_ == history_.settings_version()) return;
  tables_.refresh(database_, history_.settings());
  parents_.refresh(database_, tables_, history_.settings());
  is_on_ = history_.settings().is_on();
  settings_version_ = history_.settings_version();
  is_stale_ = false;
}

std::uint64_t RowRecorder::begin_statement() {
  failure_ = nullptr;
  has_freed_key_ = false;
  refresh_if_stale();
  return mark();
}

void RowRecorder::note_row(int operation, std::string_view table, std::int64_t row_id_before,
                           std::int64_t row_id_after) noexcept {
  if (!is_on_ || failure_) return;
  try {
    if (const RecordedTable* const recorded = tables_.find(table)) {
      record(*recorded, operation, row_id_before, row_id_after);
    } else if (!table.starts_with("sqlite_")) {
      note_unrecorded(table, parents_.frees_key(database_.getHandle(), operation, table));
    }
  } catch (...) {
    failure_ = std::current_exception();
  }
}

void RowRecorder::note_unrecorded(std::string_view table, bool frees_key) {
  if (!unrecorded_.contains(table)) unrecorded_.emplace(table);
  if (frees_key && !std::exchange(has_freed_key_, true)) history_.add_presence();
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
    if (!source.default_sql.empty() && is_absent_from_row(value)) {
      if (!source.added_default)
        source.added_default = read_added_default(source.default_sql, source.affinity);
      value_bytes::put(out, *source.added_default);
      continue;
    }
    const ValueView view = view_of(value);
    // SQLite stores whole numbers in a REAL column as integers, but reads them as reals.
    const auto* const whole =
        source.affinity == Affinity::real ? std::get_if<std::int64_t>(&view) : nullptr;
    put_view(out, whole == nullptr ? view : ValueView(static_cast<double>(*whole)));
  }
  if (table.layout->columns.back().is_row_id) value_bytes::put(out, row_id);
}

void RowRecorder::end_statement(std::string_view sql, bool is_definition) {
  if (!is_on_) return;
  if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
  if (is_definition) record_definitions(sql);
  if (is_vacuum(sql)) record_vacuum();
}

void RowRecorder::record_definitions(std::string_view sql) {
  has_defined_ = true;
  SqlLexer lexer(sql);
  const bool only_adds = lexer.next().is("CREATE") && !lexer.next().is("VIRTUAL");
  const std::vector<std::string> changed = only_adds
                                               ? tables_.add_created(database_, history_.settings())
                                               : tables_.refresh(database_, history_.settings());
  for (const TableMove& move : tables_.moves()) {
    history_.add_move(move);
    if (move.to && (move.is_recorded || new_names_.contains(move.from)))
      new_names_.emplace(*move.to);
    if (parents_.contains(move.from)) note_unrecorded(move.from, true);
  }
  parents_.refresh(database_, tables_, history_.settings());
  for (const std::string& name : changed) {
    const RecordedTable* const table = tables_.find(name);
    history_.add_definition(name, table == nullptr ? std::string_view() : table->sql);
  }
}

// The former name stays recorded too, because a migration may give it to the table's copy.
void RowRecorder::record_new_names() {
  HistorySettings wanted = history_.settings();
  wanted.lineage.reset();
  for (const std::string& name : new_names_) {
    if (!wanted.since(name) && find_table(database_.getHandle(), name)) wanted.tables[name] = 0;
  }
  if (wanted.tables == history_.settings().tables) return;
  RecordedTables after = tables_;
  for (const std::string& name : after.refresh(database_, wanted)) {
    if (const RecordedTable* const table = after.find(name))
      history_.add_definition(name, table->sql);
  }
  history_.set_settings(std::move(wanted));
}

// VACUUM may change the row ids that are not a table's primary key.
void RowRecorder::record_vacuum() {
  is_stale_ = true;
  for (const auto& [name, table] : tables_.all()) {
    if (std::ranges::none_of(table.layout->columns, &HistoryColumn::key_position))
      history_.add_definition(name, table.sql);
  }
}

void RowRecorder::go_back_to(std::uint64_t mark) {
  history_.cut_to(mark);
  is_stale_ |= has_defined_;
}

}  // namespace quorate
