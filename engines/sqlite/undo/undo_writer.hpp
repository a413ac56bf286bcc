// Finds and writes single rows of a table, which are given as they were recorded. The conflict
// clauses of the table's definition do not apply.
//
// Threads: the connection's. Everything here may throw SQLite::Exception and ThrownError.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/undo/net_changes.hpp"
#include "engines/sqlite/undo/table_match.hpp"

namespace quorate {

// A statement about one row, in its two forms: by primary key, and by row id.
struct RowStatement {
  // Ends with WHERE or AND. The table is named t in it.
  std::string sql;
  std::array<std::optional<RawStatement>, 2> forms = {};
};

// Whether SQLite's result code says that a constraint, or the expression of an index, a check or a
// generated column, has failed for a row's values. SQLite computes all of them before it writes.
bool is_about_the_row(int code);

class UndoWriter {
 public:
  // Why a row was not written; nothing has changed then.
  struct Refusal {
    // SQLite's extended result code: of a constraint, or of an expression that has failed.
    int code = 0;
    std::string message;

    // Another row is in the way.
    bool is_taken() const;
  };
  enum class RowId : std::uint8_t { recorded, any };

  // The database must outlive the writer.
  UndoWriter(sqlite3* database, TableMatch match);

  const TableMatch& match() const { return match_; }
  // "main.name AS t"
  const std::string& source() const { return source_; }
  // Whether the row is told from others by its hidden row id.
  bool is_keyed_by_hidden_id(const RowImage& row) const;

  // Returns the statement, reset and bound to the row with this one's key.
  RawStatement& at_row(RowStatement& statement, const RowImage& row);

  // Returns nullopt if the table has the row with exactly these values. With `is_whole`, the
  // columns that were added since must also have their defaults.
  std::optional<RowConflict> compare(const RowImage& row, bool is_whole);
  bool has_key_of(const RowImage& row);

  // Returns the row's values in the columns that were added since, for insert().
  std::string added_values(const RowImage& row);
  // Without added values, those columns get their defaults.
  std::optional<Refusal> insert(const RowImage& row, std::string_view added, RowId row_id);
  std::optional<Refusal> update(const RowImage& from, const RowImage& to);
  void remove(const RowImage& row);

 private:
  std::string insert_sql(bool has_added) const;
  void bind_columns(RawStatement& statement, const RowImage& row) const;
  std::optional<Refusal> write(RawStatement& statement);

  sqlite3* database_;
  TableMatch match_;
  std::string source_;
  // Parameters are numbered: the columns, the row id, the added columns, and then the key.
  int row_id_parameter_;
  int key_parameter_;
  RowStatement select_;
  RowStatement update_;
  RowStatement remove_;
  // Without and with the added columns.
  std::array<std::optional<RawStatement>, 2> inserts_;
};

}  // namespace quorate
