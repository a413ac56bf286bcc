// Applies the changes that a leader has captured (core/data/changes.hpp), in the open write
// transaction of a connection that runs no client SQL. Writes rows by key, with triggers, foreign
// keys and CHECK constraints switched off.
#pragma once

#include <SQLiteCpp/Database.h>

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/data/changes.hpp"
#include "core/storage/replicated_engine.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "server/door/rows/row_hash.hpp"
#include "server/door/rows/table_shape.hpp"

namespace quorate {

class ChangeApplier {
 public:
  // Switches off everything on the connection that would repeat the leader's work.
  explicit ChangeApplier(SQLite::Database& database);
  ChangeApplier(const ChangeApplier&) = delete;
  ChangeApplier& operator=(const ChangeApplier&) = delete;

  // Must be called when a write transaction has begun.
  void begin();

  // Applies one part. A row that is not as the leader had it is overwritten. If this copy's schema
  // differs, whatever does not fit it is left out: the leader's copy may be the wrong one. Errors:
  // corrupt (invalid changes). Throws SQLite::Exception, including when a definition fails although
  // the schema was as on the leader.
  Result<void> apply(std::string_view changes);

 private:
  struct Table {
    const TableShape* shape = nullptr;
    std::optional<RawStatement> get;
    std::optional<RawStatement> insert;
    std::optional<RawStatement> replace;
    std::optional<RawStatement> remove;
    // Keyed by the indexes of the columns that they set.
    std::map<std::vector<std::uint64_t>, RawStatement> updates;
  };

  Table* find_table(std::string_view name);
  void forget_schema();
  Result<void> apply(const Change& change);
  void write_row(const Change& change);
  void define(const std::string& sql);
  void insert(Table& table, const Change& change);
  void replace(Table& table, const Change& change);
  void update(Table& table, const Change& change);
  void remove(Table& table, const Change& change);
  void clear(const Table& table, const Change& change);
  void put_sequence(const Change& change);
  std::string insert_sql(const TableShape& shape, const char* verb) const;
  static void bind_row(const TableShape& shape, RawStatement& statement, const Change& change);
  bool is_there(Table& table, const Change& change);
  // Returns false if the local row is not what the leader had.
  bool compare(Table& table, const Change& change);
  void bind_unchanged(Table& table, const Change& change);

  SQLite::Database& database_;
  TableShapes shapes_;
  std::map<std::string, Table, std::less<>> tables_;
  // The table that row changes currently apply to.
  Table* table_ = nullptr;
  std::optional<RawStatement> set_sequence_;
  std::optional<RawStatement> add_sequence_;
  std::optional<RawStatement> remove_sequence_;
  RowHash hash_;
  // Hash of the row that is_there() last read.
  std::uint64_t row_hash_ = 0;
  // A row has replaced another, which may then be missing when its own change is applied.
  bool has_made_room_ = false;
  bool has_definitions_ = false;
  // Before the batch, the leader's schema was not the same as here.
  bool has_other_schema_ = false;
  // The rows that follow belong to a table that is not here as on the leader.
  bool skips_rows_ = false;
};

}  // namespace quorate
