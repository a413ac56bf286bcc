// Makes a connection see a table as it was at an earlier index. A temporary view of the same name
// hides the table. It has the rows that have not changed since, and the earliest recorded state of
// the others from a temporary table with the same definition. So indexes, types, collations and
// generated columns all work as in the table itself.
//
// Each query has to step over the rows that have changed. So once they are a large share, the
// others are copied too, and the view shows only the temporary table.
//
// Threads: the connection's. Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/history/history_block.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {

class PastTable {
 public:
  // The connection must be allowed to write temporary tables, and must not check constraints.
  PastTable(SQLite::Database& database, const ListedTable& table);

  const std::string& name() const { return layout_->name; }

  // Must follow the constructors of all tables on the connection.
  void hide_present(SQLite::Database& database) const;

  // Whether rows of this layout fit the table as it is defined now.
  bool has_layout(const std::shared_ptr<const HistoryTable>& layout);
  // Takes the changes since that index, in their order. One of the rows may be empty.
  void note_change(const RowImage& before, const RowImage& after);
  // Whether prepare_for_queries() has something to do.
  bool is_worth_preparing() const;
  // Makes queries cheap after many changes. All that the read transaction sees must have been
  // noted.
  void prepare_for_queries(SQLite::Database& database);

  // See PastTables.
  void note_commit() { committed_ = progress_; }
  void note_rollback() { progress_ = committed_; }

 private:
  // What the temporary tables hold.
  struct Progress {
    std::uint64_t changed_keys = 0;
    // The same when prepare_for_queries() last did something.
    std::uint64_t prepared_keys = 0;
    // The temporary table has all rows.
    bool is_whole = false;
  };

  // Returns a FROM clause with the rows that have not changed.
  std::string unchanged_rows() const;
  std::string written_columns() const;
  void copy_indexes(SQLite::Database& database) const;
  // Returns false if the key was known already.
  bool note_key(const RowImage& row);

  std::shared_ptr<const HistoryTable> layout_;
  // Places in the layout: of what identifies a row, and of what can be written.
  std::vector<std::size_t> key_;
  std::vector<std::size_t> written_;
  std::string former_;
  std::string changed_;
  std::optional<RawStatement> add_key_;
  std::optional<RawStatement> add_row_;
  Progress progress_;
  Progress committed_;
};

}  // namespace quorate
