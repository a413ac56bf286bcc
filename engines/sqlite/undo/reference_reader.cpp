#include "engines/sqlite/undo/reference_reader.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/util/ascii.hpp"
#include "base/util/digest.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/functions/bounded_functions.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"
#include "engines/sqlite/undo/net_changes.hpp"
#include "engines/sqlite/undo/table_match.hpp"
#include "engines/sqlite/undo/undo_writer.hpp"

namespace quorate {
namespace {

std::optional<std::size_t> stored_place(const HistoryTable& table, const std::string& name) {
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    if (!table.columns[i].is_row_id && equal_ignoring_case(table.columns[i].name, name)) return i;
  }
  return std::nullopt;
}

// NOCASE compares up to the first NUL, and then the lengths.
std::string collated(std::string_view text, const std::string& collation) {
  if (equal_ignoring_case(collation, "RTRIM"))
    return std::string(text.substr(0, text.find_last_not_of(' ') + 1));
  if (!equal_ignoring_case(collation, "NOCASE")) return std::string(text);
  std::string folded = to_lower(text.substr(0, text.find('\0')));
  folded.resize(text.size());
  return folded;
}

ValueView whole_if_possible(double real) {
  constexpr double kEnd = 0x1p63;
  if (real >= -kEnd && real < kEnd && std::trunc(real) == real)
    return static_cast<std::int64_t>(real);
  return real;
}

}  // namespace

ReferenceReader::ReferenceReader(Connection& connection, ForeignKey key, End end)
    : database_(connection.database()),
      guard_(connection.guard()),
      key_(std::move(key)),
      end_(end) {
  const std::string& name = end == End::child ? key_.child : key_.parent;
  present_ = describe_for_history(database_, *find_table(database_.getHandle(), name)).layout;
  defaults_.resize(present_->columns.size());
  for (const ForeignKey::Part& part : key_.parts) {
    if (const auto place = stored_place(*present_, column_of(part))) key_columns_.push_back(*place);
  }
  if (key_columns_.size() != key_.parts.size()) key_columns_.clear();
}

const std::string& ReferenceReader::column_of(const ForeignKey::Part& part) const {
  return end_ == End::child ? part.child : part.parent;
}

SQLite::Database& ReferenceReader::workbench() {
  // One instruction of a client's expression may take milliseconds.
  constexpr int kInstructionsBetweenLooks = 25;
  if (workbench_) return *workbench_;
  workbench_ = std::make_unique<SQLite::Database>(
      ":memory:", SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX);
  sqlite3* const handle = workbench_->getHandle();
  for (const int limit : {SQLITE_LIMIT_LENGTH, SQLITE_LIMIT_LIKE_PATTERN_LENGTH})
    sqlite3_limit(handle, limit, sqlite3_limit(database_.getHandle(), limit, -1));
  interrupt_when_over(*workbench_, guard_, kInstructionsBetweenLooks);
  install_bounded_functions(handle, guard_);
  install_bounded_patterns(handle, guard_);
  workbench_->exec("PRAGMA foreign_keys = OFF; PRAGMA ignore_check_constraints = ON");
  return *workbench_;
}

void ReferenceReader::use(const std::shared_ptr<const HistoryTable>& layout) {
  if (layout == layout_) return;
  const bool is_same = layout_ && layout_->columns == layout->columns;
  layout_ = layout;
  if (is_same) return;
  sources_.clear();
  for (const HistoryColumn& column : present_->columns)
    sources_.push_back(stored_place(*layout, column.name));
  // A column that is missing was added or renamed. No row can have referred to an added one.
  const bool may_be_renamed =
      end_ == End::parent || std::ranges::any_of(layout->columns, [this](const auto& column) {
        return !column.is_row_id && !stored_place(*present_, column.name);
      });
  for (std::size_t i = 0; may_be_renamed && i < sources_.size(); ++i) {
    const bool is_needed = key_columns_.empty() ? is_written(present_->columns[i])
                                                : std::ranges::count(key_columns_, i) != 0;
    has_failed_ |= is_needed && !sources_[i];
  }
}

std::string ReferenceReader::default_of(const HistoryColumn& column) {
  std::string expression = "NULL";
  for (auto columns = pragma(database_, "table_xinfo", present_->name); columns.executeStep();) {
    if (columns.getColumn("name").getString() == column.name &&
        !columns.getColumn("dflt_value").isNull())
      expression = default_expression(columns.getColumn("dflt_value").getString());
  }
  const bool is_untyped = column.type.empty() || (present_->is_strict && column.type == "ANY");
  std::string bytes;
  try {
    workbench().exec("DROP TABLE IF EXISTS _cluster_default; CREATE TABLE _cluster_default (v " +
                     (is_untyped ? "" : quoted_name(column.type)) +
                     "); INSERT INTO _cluster_default VALUES (" + expression + ")");
    RawStatement stored(workbench().getHandle(), "SELECT v FROM _cluster_default");
    if (stored.step()) put_view(bytes, stored.column(0));
  } catch (const SQLite::Exception& exception) {
    if (exception.getErrorCode() != SQLITE_ERROR) throw;
    value_bytes::put_null(bytes);
  }
  return bytes;
}

ValueView ReferenceReader::column_value(const RowImage& row, std::size_t column) {
  if (sources_[column]) return row[*sources_[column]];
  if (defaults_[column].empty()) defaults_[column] = default_of(present_->columns[column]);
  std::string_view bytes = defaults_[column];
  ValueView value;
  value_bytes::take(bytes, value);
  return value;
}

void ReferenceReader::append_compared(std::string& out, const ForeignKey::Part& part,
                                      ValueView value) {
  const bool is_text = std::holds_alternative<std::string_view>(value);
  const bool is_converted =
      is_text ? part.affinity == "NUMERIC"
              : part.affinity == "TEXT" && !std::holds_alternative<BlobView>(value);
  if (is_converted) {
    if (!echo_) echo_.emplace(workbench().getHandle(), "SELECT ?");
    echo_->bind(1, value);
    echo_->step();
    if (is_text) sqlite3_value_numeric_type(sqlite3_column_value(echo_->handle(), 0));
    value = is_text ? echo_->column(0) : ValueView(echo_->bytes(0));
  }
  if (const auto* const text = std::get_if<std::string_view>(&value)) {
    value_bytes::put_text(out, collated(*text, part.collation));
  } else {
    const auto* const real = std::get_if<double>(&value);
    put_view(out, real == nullptr ? value : whole_if_possible(*real));
  }
  if (is_converted) echo_->reset();
}

std::string ReferenceReader::value_of(const RowImage& row) {
  if (row.empty()) return {};
  if (!has_failed_ && key_columns_.empty()) {
    try {
      return computed_value_of(row);
    } catch (const SQLite::Exception& exception) {
      if (!is_about_the_row(exception.getErrorCode())) throw;
      has_failed_ = true;
    }
  }
  if (has_failed_) return "?";
  std::string bytes;
  for (std::size_t i = 0; i < key_columns_.size(); ++i) {
    const ValueView value = column_value(row, key_columns_[i]);
    if (std::holds_alternative<Null>(value)) return {};
    append_compared(bytes, key_.parts[i], value);
  }
  return bytes;
}

void ReferenceReader::create_twin() {
  SQLite::Statement find(database_,
                         "SELECT sql FROM main.sqlite_schema WHERE type = 'table' AND name = ?");
  find.bind(1, present_->name);
  find.executeStep();
  SQLite::Statement(workbench(), find.getColumn(0).getString()).exec();
  std::string names;
  std::string values;
  for (const HistoryColumn& column : present_->columns) {
    if (!is_written(column)) continue;
    names += (names.empty() ? "" : ", ") + quoted_name(column.name);
    values += values.empty() ? "?" : ", ?";
  }
  std::string wanted;
  for (const ForeignKey::Part& part : key_.parts)
    wanted += (wanted.empty() ? "" : ", ") + quoted_name(column_of(part));
  const std::string table = quoted_name(present_->name);
  fill_twin_.emplace(workbench().getHandle(),
                     "INSERT OR ABORT INTO " + table + " (" + names + ") VALUES (" + values + ")");
  empty_twin_.emplace(workbench().getHandle(), "DELETE FROM " + table + " RETURNING " + wanted);
}

std::string ReferenceReader::computed_value_of(const RowImage& row) {
  if (!empty_twin_) create_twin();
  // In an expression without branches, only an allocation notices the deadline.
  const RequestGuard::Scope counted(guard_);
  int position = 0;
  for (std::size_t i = 0; i < present_->columns.size(); ++i) {
    if (is_written(present_->columns[i])) fill_twin_->bind(++position, column_value(row, i));
  }
  fill_twin_->run();
  std::string bytes;
  bool has_null = !empty_twin_->step();
  for (std::size_t i = 0; !has_null && i < key_.parts.size(); ++i) {
    const ValueView value = empty_twin_->column(static_cast<int>(i));
    has_null = std::holds_alternative<Null>(value);
    if (!has_null) append_compared(bytes, key_.parts[i], value);
  }
  empty_twin_->reset();
  return has_null ? std::string() : bytes;
}

std::string ReferenceReader::key_of_row(const RowImage& row) const {
  return row.empty() ? std::string() : key_bytes(*layout_, row);
}

std::string ReferenceReader::print_of(const RowImage& row) {
  if (row.empty()) return {};
  std::string bytes = key_of_row(row);
  for (std::size_t i = 0; i < present_->columns.size(); ++i) {
    if (is_written(present_->columns[i])) put_view(bytes, column_value(row, i));
  }
  const Digest digest = digest_of(bytes);
  return {reinterpret_cast<const char*>(&digest), sizeof(digest)};
}

void ReferenceReader::visit_present(RawStatement& rows, const Visitor& visit) {
  use(present_);
  for (RowImage row(present_->columns.size()); rows.step();) {
    for (std::size_t i = 0; i < row.size(); ++i) row[i] = rows.column(static_cast<int>(i));
    visit(row);
  }
  rows.reset();
}

bool ReferenceReader::find_present(std::string_view value, const Visitor& visit) {
  if (has_failed_ || (end_ == End::child && !key_.has_same_affinities)) return false;
  if (!find_) {
    std::string sql = "SELECT " + recorded_columns(*present_, "t") + " FROM main." +
                      quoted_name(present_->name) + " AS t WHERE 1";
    for (const ForeignKey::Part& part : key_.parts)
      sql +=
          " AND t." + quoted_name(column_of(part)) + " = ? COLLATE " + quoted_name(part.collation);
    find_.emplace(database_.getHandle(), sql);
  }
  int position = 0;
  for (ValueView each; value_bytes::take(value, each);) find_->bind(++position, each);
  visit_present(*find_, visit);
  return sqlite3_stmt_status(find_->handle(), SQLITE_STMTSTATUS_FULLSCAN_STEP, 1) == 0;
}

void ReferenceReader::scan_present(const Visitor& visit) {
  RawStatement rows(database_.getHandle(), "SELECT " + recorded_columns(*present_, "t") +
                                               " FROM main." + quoted_name(present_->name) +
                                               " AS t");
  visit_present(rows, visit);
}

}  // namespace quorate
