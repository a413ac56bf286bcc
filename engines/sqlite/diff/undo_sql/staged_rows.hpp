// The rows of one table that a script deletes, updates or inserts. They wait in a temporary table,
// with their rowid, and their values before and after the mistake. In the SQL here, `s` is a row of
// that table, and `p` one of the application's.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "engines/sqlite/diff/undo_sql/reversed_table.hpp"

namespace quorate::diff {

// Takes a script in chunks of whole lines.
using ScriptSink = std::function<void(std::string_view)>;

// An INSERT takes no more rows once it has this size.
inline constexpr std::size_t kStagingStatementBytes = 32UL * 1024;

// Begins the transaction. Each PRAGMA prints its value, which alone would look like a number of
// rows. After an error, the sqlite3 shell continues with the next line. So without the lock, the
// timeout stays 0, and no further statement waits.
inline constexpr std::string_view kTakeWriteLock =
    "SELECT 'Waiting up to 30 s for the write lock. Busy timeouts, in ms:' AS note;\n"
    "PRAGMA busy_timeout = 30000;\n"
    "BEGIN IMMEDIATE; SAVEPOINT locked;\n"
    "PRAGMA busy_timeout = 0;\n"
    "RELEASE locked; PRAGMA busy_timeout = 30000;\n";

// For a database with a virtual table. The sqlite3 shell distrusts schemas, and before 3.44 it then
// lets no trigger write to a full-text table or an R-tree, not even a temporary trigger.
inline constexpr std::string_view kTrustSchema = "PRAGMA trusted_schema = ON;\n";

// Returns a step of a trigger that ends the transaction if the condition holds.
std::string rollback_if(const std::string& condition, const std::string& cause);
// Returns the condition that two values have the same type and bytes.
std::string is_identical(const std::string& left, const std::string& right);

class StagedRows {
 public:
  // In the order in which they run, which frees unique values before they are needed.
  enum class Action : std::uint8_t { remove, update, insert };

  // The table must outlive it. No other table of the script has its number.
  StagedRows(const ReversedTable& table, std::size_t number, Action action);

  const std::string& name() const { return name_; }
  Action action() const { return action_; }
  std::uint64_t count() const;

  // Appends a row of VALUES for the temporary table.
  void append_row(std::string& sql, const DecodedRow* before, const DecodedRow* after) const;

 protected:
  std::string creation() const;
  std::string column(std::size_t number) const;
  std::string staged_key(std::size_t number) const;
  std::string has_key(const std::string& row, const std::string& staged) const;
  // Returns terms, each after AND.
  std::string has_values(std::string_view state) const;
  std::string row_exists(const std::string& more) const;
  std::string for_any(const std::string& condition) const;
  // For a trigger on the temporary table: what follows INSERT, what follows UPDATE, and a DELETE.
  std::string insertion() const;
  std::string assignment() const;
  std::string deletion() const;
  // These two are steps of a trigger.
  std::string checks_of_staging() const;
  std::string check_before_removal() const;

  const ReversedTable& table_;
  const RowLayout& layout_;
  const Action action_;
  const std::string name_;
  // The table's quoted name.
  const std::string target_;

 private:
  std::string has_null_key(const std::string& staged) const;
  std::string lacks_columns() const;
};

// Writes the statements that fill the temporary tables of all three actions.
void stage_rows(const ReversedTable& table, std::size_t number, const ScriptSink& write);

}  // namespace quorate::diff
