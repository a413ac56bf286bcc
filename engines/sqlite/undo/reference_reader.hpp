// Reads the rows at one end of a foreign key, whichever columns their table had when they were
// recorded. Two rows have the same value exactly if SQLite would match them, with the affinity and
// the collation of the parent's columns.
//
// Threads: the connection's. Everything here may throw SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/history/history_block.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/undo/foreign_key.hpp"

namespace quorate {

class ReferenceReader {
 public:
  enum class End : std::uint8_t { child, parent };
  using Visitor = std::function<void(const RowImage&)>;

  // Both tables of the key must exist. The connection must outlive the reader.
  ReferenceReader(Connection& connection, ForeignKey key, End end);

  // As it is defined now.
  const HistoryTable& table() const { return *present_; }
  // Sets the layout of the rows that follow.
  void use(const std::shared_ptr<const HistoryTable>& layout);
  // The key's columns could not be found or computed in some row, so its value was made up.
  bool has_failed() const { return has_failed_; }

  // These three return an empty string for an empty row. So does value_of() if a column is NULL.
  std::string value_of(const RowImage& row);
  std::string key_of_row(const RowImage& row) const;
  // A digest of all values. Columns that were added since count with their defaults.
  std::string print_of(const RowImage& row);

  // Passes on the rows that have this value now. Returns false if SQLite has no index for that; it
  // may then have missed some.
  bool find_present(std::string_view value, const Visitor& visit);
  void scan_present(const Visitor& visit);

 private:
  const std::string& column_of(const ForeignKey::Part& part) const;
  ValueView column_value(const RowImage& row, std::size_t column);
  std::string default_of(const HistoryColumn& column);
  void append_compared(std::string& out, const ForeignKey::Part& part, ValueView value);
  std::string computed_value_of(const RowImage& row);
  void create_twin();
  void visit_present(RawStatement& rows, const Visitor& visit);
  SQLite::Database& workbench();

  SQLite::Database& database_;
  RequestGuard& guard_;
  ForeignKey key_;
  End end_;
  std::shared_ptr<const HistoryTable> present_;
  bool has_failed_ = false;
  // The places of the key's columns in `present_`. Empty if one of them is VIRTUAL.
  std::vector<std::size_t> key_columns_;

  std::shared_ptr<const HistoryTable> layout_;
  // For each column of `present_`: its place in `layout_`, and its default in the format of
  // value_bytes once that was needed.
  std::vector<std::optional<std::size_t>> sources_;
  std::vector<std::string> defaults_;

  std::optional<RawStatement> find_;
  // A database in memory, in which SQLite converts values and computes VIRTUAL columns. It has the
  // limits of the connection.
  std::unique_ptr<SQLite::Database> workbench_;
  std::optional<RawStatement> echo_;
  std::optional<RawStatement> fill_twin_;
  std::optional<RawStatement> empty_twin_;
};

}  // namespace quorate
