// A compiled statement of a client, for the writer and the readers.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/data/value.hpp"
#include "base/util/error.hpp"
#include "core/telemetry/statement_times.hpp"
#include "engines/common/parameter_binding.hpp"
#include "engines/common/result_budget.hpp"
#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/schema/column_text.hpp"

struct sqlite3_stmt;

namespace quorate {

// The columns of a result.
struct ResultNames {
  std::vector<std::string> columns;
  // Declared types in upper case; "" for expressions without one.
  std::vector<std::string> types;
};

class CompiledStatement {
 public:
  // Compiles exactly one statement. Errors: sql_error, forbidden_sql, limit_exceeded,
  // statement_timeout, and those of the database.
  static Result<CompiledStatement> compile(Connection& connection, const std::string& sql);

  StatementKind kind() const { return kind_; }
  bool only_reads() const;
  // Must be called before a client runs it. Error: not_permitted.
  Result<void> check_rights(const SharedValue<Rights>& rights);
  // Whether it changes the schema, an index or statistics, and not just rows.
  bool is_definition() const { return reach_.defines; }
  // Whether it is certain to be fast (point_read.hpp). False until learn_speed() is called with its
  // text.
  bool is_point_read() const { return is_point_read_.value_or(false); }
  // Whether it uses LIKE or GLOB.
  bool uses_patterns() const { return uses_patterns_; }
  void learn_speed(Connection& connection, const std::string& sql);
  std::size_t memory_bytes() const;
  // Its own text, without anything that followed the statement.
  const char* text() const;
  // The table that it drops, or empty.
  const std::string& drops() const { return drops_; }
  // Whether the rows that it changes are those of a view.
  bool changes_view() const { return changes_view_; }
  // False if it certainly has no ON CONFLICT.
  bool may_be_upsert() const { return may_be_upsert_; }

  // Begins a run, which lasts until finish(). During the run, the connection limits the length of
  // values; the longer the program is, the lower the limit.
  void begin();

  // Binds parameters without copying them, so they must not change until finish(). Errors:
  // parameter_mismatch, limit_exceeded.
  Result<void> bind(const Parameters& parameters);

  // For many rows of parameters. match() returns, for each placeholder, the index of its value
  // within a row. bind_row() binds a row without copying it. rewind() ends the run with this row
  // and keeps its values bound until the next row replaces them. Errors: those of bind().
  Result<std::vector<std::size_t>> match(const ParameterRows& rows) const;
  Result<void> bind_row(const std::vector<ValueView>& row, const std::vector<std::size_t>& places);
  void rewind();

  // Returns true if there is a row to read, and false at the end. Errors: those of running the
  // statement.
  Result<bool> step(Connection& connection);

  // Copies the current row, unless it would exceed the budget. The caller counts the row with
  // ResultBudget::add(). Errors: result_too_large, overloaded, limit_exceeded.
  Result<Row> row(ResultBudget& budget) const;
  // Valid until the statement runs again.
  const ResultNames& names();

  // Ends the run and clears the parameters. The statement can then be bound again.
  void finish();

 private:
  struct Finalize {
    void operator()(sqlite3_stmt* statement) const;
  };

  static Result<CompiledStatement> compile_once(Connection& connection, const std::string& sql);
  // Returns the text that SQLite must compile, if that is another one.
  Result<std::optional<std::string>> translate(Connection& connection, const std::string& sql);

  // The connection's guard.
  RequestGuard* guard_ = nullptr;
  std::unique_ptr<sqlite3_stmt, Finalize> handle_;
  StatementKind kind_ = StatementKind::other;
  Placeholders placeholders_;
  StatementReach reach_;
  // Found out when the first client with limited rights runs the statement.
  std::optional<StatementReach> whole_reach_;
  // Of the client that was checked last.
  SharedValue<Rights> rights_;
  std::string drops_;
  bool changes_view_ = false;
  bool may_be_upsert_ = false;
  bool uses_patterns_ = false;
  bool may_check_integrity_ = false;
  // See schema_reads.hpp.
  bool is_redirected_ = false;
  bool lists_tables_ = false;
  // If it is set, the handle is only its stand-in.
  std::optional<ColumnChange> column_change_;
  int longest_value_ = 0;
  // The connection's own limit on the length of values, which finish() restores.
  int former_limit_ = 0;
  std::optional<bool> is_point_read_;
  // Both are null if the connection reports no activity.
  StatementTimes* times_ = nullptr;
  StatementTimes::Entry* times_entry_ = nullptr;
  std::chrono::steady_clock::time_point began_;
  std::optional<ResultNames> names_;
  // How often SQLite had compiled the statement anew when names_ was filled. It does so after the
  // schema has changed.
  int names_compilation_ = 0;
};

// Begins a run of a statement, and finishes it at the end of the scope.
class StatementRun {
 public:
  explicit StatementRun(CompiledStatement& statement) : statement_(statement) {
    statement_.begin();
  }
  ~StatementRun() { statement_.finish(); }
  StatementRun(const StatementRun&) = delete;
  StatementRun& operator=(const StatementRun&) = delete;

 private:
  CompiledStatement& statement_;
};

}  // namespace quorate
