#include "engines/sqlite/statement/compiled_statement.hpp"

#include <sqlite3.h>

#include <algorithm>

#include "base/util/ascii.hpp"
#include "base/util/error_reason.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/client_schema.hpp"
#include "engines/sqlite/schema/alter_column.hpp"
#include "engines/sqlite/schema/existing_rows.hpp"
#include "engines/sqlite/schema/shadow_attachments.hpp"
#include "engines/sqlite/schema/table_list.hpp"
#include "engines/sqlite/statement/fixed_settings.hpp"
#include "engines/sqlite/statement/point_read.hpp"
#include "engines/sqlite/statement/schema_reads.hpp"
#include "engines/sqlite/statement/statement_program.hpp"
#include "engines/sqlite/vectors/vector_index.hpp"

namespace quorate {
namespace {

// The longest time that SQLite runs without checking for interrupts grows with the number of
// instructions in a program, and with the size of the values that they process. So the longer a
// program is, the shorter its values must be. This product, in bytes, takes about a second. A
// program of 8 kB, which inserts 30 columns, may use values of any length that clients can write.
constexpr std::size_t kProgramTimesValue = std::size_t{1} << 39;

// Returns the maximum length of a value for a program. The SQL text and the values in it do not
// count: a program contains the text, and its values once more.
int longest_value(std::size_t program_bytes, std::size_t text_bytes) {
  const std::size_t instructions = program_bytes - std::min(program_bytes, 2 * text_bytes);
  const std::size_t longest = kProgramTimesValue / std::max<std::size_t>(instructions, 1);
  return static_cast<int>(std::min<std::size_t>(longest, kMaxValueBytes));
}

// Limit for comparisons_of(), which takes about a second. SQLite does not check for interrupts
// meanwhile. Texts up to kSimpleTextBytes are not checked.
constexpr std::size_t kMaxComparisons = 50'000'000;
constexpr std::size_t kSimpleTextBytes = 32UL * 1024;

// Smaller values are copied before the budget is checked, because a row cannot have many of them.
constexpr std::size_t kLargeValueBytes = 4UL * 1024;

// Returns the error of the last failure, which may come from the guard, from the authorizer, or
// from SQLite itself.
Error client_error(Connection& connection) {
  if (connection.guard().refusal()) return *connection.guard().refusal();
  Error error = last_client_error(connection.handle());
  if (!connection.authorizer().refusal().empty()) {
    error.code = ErrorCode::forbidden_sql;
    error.message = connection.authorizer().refusal();
  }
  // This is not damage to the file. SQLite itself builds such indexes, and then all
  // replicas have them.
  if (sqlite3_extended_errcode(connection.handle()) == SQLITE_CORRUPT_INDEX) {
    error = {.code = ErrorCode::sql_error,
             .message = "An index does not fit the rows of its table. REINDEX rebuilds it."};
  }
  return error;
}

// SQLite says only "constraint failed" if ALTER TABLE adds a constraint that a row does not fit.
Error with_unfit_row(Connection& connection, const char* sql, Error error) {
  if (error.code != ErrorCode::constraint_failed || error.constraint) return error;
  Result<void> fits = guarded([&] { return check_added_constraint(connection.database(), sql); });
  return !fits && fits.error().constraint ? std::move(fits.error()) : std::move(error);
}

// Checks the guard for each name, because SQLite searches all names each time.
Result<Placeholders> placeholders_of(sqlite3_stmt* statement, RequestGuard& guard) {
  Placeholders placeholders;
  for (int i = 1; i <= sqlite3_bind_parameter_count(statement); ++i) {
    if (guard.is_over_throttled()) return std::unexpected(*guard.refusal());
    const char* name = sqlite3_bind_parameter_name(statement, i);
    placeholders.emplace_back(name == nullptr || *name == '?' ? "" : name + 1);
  }
  return placeholders;
}

// Returns the bytes of a text or BLOB, or nullopt if SQLite has no memory for them. (zeroblob() is
// only a number until it is read.)
std::optional<std::string> column_bytes(sqlite3_stmt* statement, int column, bool is_text) {
  const void* const bytes =
      is_text ? sqlite3_column_text(statement, column) : sqlite3_column_blob(statement, column);
  const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement, column));
  if (bytes != nullptr) return std::string(static_cast<const char*>(bytes), size);
  if (size == 0) return std::string();
  return std::nullopt;
}

bool is_table(sqlite3* database, const std::string& name) {
  return sqlite3_table_column_metadata(database, nullptr, name.c_str(), nullptr, nullptr, nullptr,
                                       nullptr, nullptr, nullptr) == SQLITE_OK;
}

// Whether it may run integrity_check or quick_check, as a PRAGMA or through a view.
bool may_check_integrity(const std::string& sql, const StatementReach& reach) {
  const auto names_check = [](const std::string& text) {
    return to_lower(text).contains("_check");
  };
  return reach.reads_schema && (names_check(sql) || std::ranges::any_of(reach.reads, names_check));
}

// FTS5 notices what other connections have written only when it opens a cursor. Its integrity
// check opens none, and would report damage. It reports whatever fails here.
void refresh_full_text(sqlite3* database) {
  for (const ListedTable& table : list_tables(database)) {
    if (table.type != "shadow" || !to_lower(table.name).ends_with("_idx")) continue;
    const std::string read = "SELECT 1 FROM main." + quoted_name(table.owner) + " WHERE rowid = 0";
    sqlite3_exec(database, read.c_str(), nullptr, nullptr, nullptr);
  }
}

}  // namespace

void CompiledStatement::Finalize::operator()(sqlite3_stmt* statement) const {
  sqlite3_finalize(statement);
}

// SQLITE_DBCONFIG_DEFENSIVE would protect shadow tables, but it goes by their names alone. It
// cannot even open a database with a trigger on a table that only looks like one.
Result<CompiledStatement> CompiledStatement::compile(Connection& connection,
                                                     const std::string& sql) {
  // The first time, a virtual table may compile statements of its own meanwhile.
  for (bool is_first = true;; is_first = false) {
    Result<CompiledStatement> statement = compile_once(connection, sql);
    if (!statement) return statement;
    const std::vector<std::string>& writes = statement->reach_.writes;
    const auto shadow = std::ranges::find_if(writes, [&](const std::string& table) {
      return is_shadow_table(connection.handle(), table);
    });
    if (shadow != writes.end() && is_first) continue;
    if (shadow != writes.end())
      return fail(ErrorCode::forbidden_sql, "table " + *shadow + " may not be modified");
    if (statement->reach_.defines) return statement;
    for (const std::string& table : writes) {
      if (auto safe = check_full_text_writable(connection.database(), table); !safe)
        return fail(safe);
    }
    return statement;
  }
}

Result<CompiledStatement> CompiledStatement::compile_once(Connection& connection,
                                                          const std::string& sql) {
  if (sql.find('\0') != std::string::npos) {
    return fail(ErrorCode::sql_error, "The SQL text contains a NUL character.");
  }
  if (const auto other = substitute_for(sql)) return compile_once(connection, *other);
  if (sql.size() > kSimpleTextBytes && comparisons_of(sql) > kMaxComparisons) {
    return fail(ErrorCode::limit_exceeded,
                "The SQL text is too long for so many terms in GROUP BY, ORDER BY and DISTINCT, "
                "and aggregates.");
  }
  CompiledStatement statement;
  statement.guard_ = &connection.guard();
  if (DatabaseActivity* const activity = connection.activity()) {
    statement.times_ = &activity->statements;
    statement.times_entry_ = &activity->statements.entry_of(sql, SqlDialect::sqlite);
  }
  const Result<std::optional<std::string>> translated = statement.translate(connection, sql);
  if (!translated) return fail(translated);
  sqlite3_stmt* handle = nullptr;
  std::string_view rest = *translated ? **translated : sql;
  const Authorizer::ClientScope scope(connection.authorizer());
  const RequestGuard::Scope counted(connection.guard());
  while (handle == nullptr && !rest.empty()) {
    // The size includes the terminating NUL, which saves SQLite a copy of the text.
    const char* tail = nullptr;
    const int code =
        sqlite3_prepare_v3(connection.handle(), rest.data(), static_cast<int>(rest.size() + 1),
                           SQLITE_PREPARE_PERSISTENT, &handle, &tail);
    statement.handle_.reset(handle);
    if (code != SQLITE_OK) return std::unexpected(client_error(connection));
    rest.remove_prefix(std::min(rest.size(), static_cast<std::size_t>(tail - rest.data())));
  }
  if (handle == nullptr)
    return fail(ErrorCode::sql_error, ErrorReason::no_statement,
                "The SQL text contains no statement.");
  if (!is_blank(rest)) {
    return fail(ErrorCode::sql_error, ErrorReason::several_statements,
                "The SQL text holds more than one statement; send each as a statement of its own.");
  }
  statement.kind_ = kind_of(sql);
  Result<Placeholders> placeholders = placeholders_of(handle, connection.guard());
  if (!placeholders) return fail(placeholders);
  statement.placeholders_ = std::move(*placeholders);
  statement.longest_value_ = longest_value(statement.memory_bytes(), sql.size());
  statement.reach_ = connection.authorizer().reach();
  statement.may_check_integrity_ = may_check_integrity(sql, statement.reach_);
  // Views, common table expressions and table-valued functions have no rights of their own.
  std::erase_if(statement.reach_.reads,
                [&](const std::string& table) { return !is_table(connection.handle(), table); });
  // Triggers and foreign keys are compiled after the statement's own table.
  const std::vector<std::string>& writes = statement.reach_.writes;
  statement.may_be_upsert_ = !writes.empty() && to_lower(sql).contains("conflict");
  statement.changes_view_ = !writes.empty() && !is_table(connection.handle(), writes.front());
  if (sqlite3_stmt_isexplain(handle) != 0) statement.reach_.defines = false;
  statement.uses_patterns_ = connection.authorizer().uses_patterns();
  statement.drops_ = connection.authorizer().dropped_table();
  return statement;
}

Result<std::optional<std::string>> CompiledStatement::translate(Connection& connection,
                                                                const std::string& sql) {
  Result<std::optional<ColumnChange>> change = column_change_of(sql);
  if (!change) return fail(change);
  column_change_ = std::move(*change);
  if (column_change_) return column_change_->stand_in;
  if (auto index = complete_vector_index(connection.handle(), sql); !index || *index) return index;
  lists_tables_ = is_table_list(sql);
  std::optional<std::string> redirected = redirect_schema_reads(sql);
  is_redirected_ = redirected.has_value();
  if (is_redirected_) is_point_read_ = false;
  return redirected;
}

const char* CompiledStatement::text() const {
  return sqlite3_sql(handle_.get());
}

Result<void> CompiledStatement::check_rights(const SharedValue<Rights>& rights) {
  rights_ = rights;
  if (!rights) return {};
  sqlite3* const database = sqlite3_db_handle(handle_.get());
  if (!whole_reach_ && sqlite3_stmt_isexplain(handle_.get()) != 0) {
    whole_reach_ = reach_;
    whole_reach_->reads_schema = true;
  } else if (!whole_reach_) {
    whole_reach_ = whole_reach(database, text(), reach_);
  }
  return quorate::check_rights(rights, *whole_reach_, [database](const std::string& table) {
    return find_table(database, table).value_or(ListedTable{}).owner;
  });
}

bool CompiledStatement::only_reads() const {
  return sqlite3_stmt_readonly(handle_.get()) != 0;
}

void CompiledStatement::learn_speed(Connection& connection, const std::string& sql) {
  if (is_point_read_) return;
  const RequestGuard::Scope counted(connection.guard());
  is_point_read_ = quorate::is_point_read(connection.handle(), sql);
}

std::size_t CompiledStatement::memory_bytes() const {
  return static_cast<std::size_t>(sqlite3_stmt_status(handle_.get(), SQLITE_STMTSTATUS_MEMUSED, 0));
}

void CompiledStatement::begin() {
  began_ = std::chrono::steady_clock::now();
  sqlite3* const database = sqlite3_db_handle(handle_.get());
  former_limit_ = sqlite3_limit(database, SQLITE_LIMIT_LENGTH, -1);
  sqlite3_limit(database, SQLITE_LIMIT_LENGTH, std::min(former_limit_, longest_value_));
}

Result<void> CompiledStatement::bind(const Parameters& parameters) {
  const Result<std::vector<const Value*>> values = match_parameters(placeholders_, parameters);
  if (!values) return fail(values);
  for (std::size_t i = 0; i < values->size(); ++i) {
    const int code = bind_value(handle_.get(), static_cast<int>(i) + 1, *(*values)[i]);
    if (code != SQLITE_OK) return std::unexpected(last_error(sqlite3_db_handle(handle_.get())));
  }
  return {};
}

Result<std::vector<std::size_t>> CompiledStatement::match(const ParameterRows& rows) const {
  return match_rows(placeholders_, rows);
}

Result<void> CompiledStatement::bind_row(const std::vector<ValueView>& row,
                                         const std::vector<std::size_t>& places) {
  for (std::size_t i = 0; i < places.size(); ++i) {
    const int code = bind_value(handle_.get(), static_cast<int>(i) + 1, row[places[i]]);
    if (code != SQLITE_OK) return std::unexpected(last_error(sqlite3_db_handle(handle_.get())));
  }
  return {};
}

void CompiledStatement::rewind() {
  const RequestGuard::Scope counted(*guard_);
  sqlite3_reset(handle_.get());
}

Result<bool> CompiledStatement::step(Connection& connection) {
  if (column_change_) {
    if (auto altered = alter_column(connection, *column_change_); !altered) return fail(altered);
    return false;
  }
  const bool is_first = sqlite3_stmt_busy(handle_.get()) == 0;
  if (is_first) connection.use_rights(rights_);
  if (may_check_integrity_ && is_first) {
    const Result<void> refreshed = guarded([&]() -> Result<void> {
      refresh_full_text(connection.handle());
      return {};
    });
    if (!refreshed) return fail(refreshed);
  }
  const Authorizer::ClientScope scope(connection.authorizer());
  const RequestGuard::Scope counted(connection.guard());
  int code = sqlite3_step(handle_.get());
  for (; lists_tables_ && code == SQLITE_ROW; code = sqlite3_step(handle_.get())) {
    Result<bool> is_shown = guarded([&]() -> Result<bool> { return is_listed_row(handle_.get()); });
    if (!is_shown || *is_shown) return is_shown;
  }
  if (code == SQLITE_ROW) return true;
  if (code == SQLITE_DONE) return false;
  return std::unexpected(with_unfit_row(connection, text(), client_error(connection)));
}

Result<Row> CompiledStatement::row(ResultBudget& budget) const {
  const RequestGuard::Scope counted(*guard_);
  sqlite3_stmt* const statement = handle_.get();
  const int count = sqlite3_column_count(statement);
  Row row;
  row.reserve(static_cast<std::size_t>(count));
  std::size_t bytes = 0;
  for (int i = 0; i < count; ++i) {
    const int type = sqlite3_column_type(statement, i);
    if (type == SQLITE_INTEGER) {
      row.emplace_back(std::int64_t{sqlite3_column_int64(statement, i)});
    } else if (type == SQLITE_FLOAT) {
      row.emplace_back(sqlite3_column_double(statement, i));
    } else if (type == SQLITE_NULL) {
      row.emplace_back(Null{});
    } else {
      const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement, i));
      bytes += size;
      if (size >= kLargeValueBytes) {
        if (auto fits = budget.expect(bytes); !fits) return fail(fits);
      }
      std::optional<std::string> value = column_bytes(statement, i, type == SQLITE_TEXT);
      if (!value)
        return std::unexpected(
            guard_->refusal().value_or(last_error(sqlite3_db_handle(statement))));
      type == SQLITE_TEXT ? row.emplace_back(std::move(*value))
                          : row.emplace_back(Blob{std::move(*value)});
    }
  }
  return row;
}

const ResultNames& CompiledStatement::names() {
  sqlite3_stmt* const statement = handle_.get();
  const int compilation = sqlite3_stmt_status(statement, SQLITE_STMTSTATUS_REPREPARE, 0);
  if (names_ && names_compilation_ == compilation) return *names_;
  names_compilation_ = compilation;
  names_.emplace();
  for (int i = 0; i < sqlite3_column_count(statement); ++i) {
    const char* name = sqlite3_column_name(statement, i);
    names_->columns.push_back(is_redirected_ ? without_redirection(name) : name);
    const char* declared = sqlite3_column_decltype(statement, i);
    names_->types.push_back(to_upper(declared == nullptr ? "" : declared));
  }
  return *names_;
}

void CompiledStatement::finish() {
  const RequestGuard::Scope counted(*guard_);
  sqlite3_reset(handle_.get());
  sqlite3_clear_bindings(handle_.get());
  sqlite3_limit(sqlite3_db_handle(handle_.get()), SQLITE_LIMIT_LENGTH, former_limit_);
  if (times_ == nullptr) return;
  times_->record(*times_entry_, std::chrono::duration_cast<std::chrono::microseconds>(
                                    std::chrono::steady_clock::now() - began_));
}

}  // namespace quorate
