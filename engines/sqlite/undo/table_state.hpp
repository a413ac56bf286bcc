// One table in one of the two states of a database that are compared. Rows are in the format of
// value_bytes. Everything here may throw SQLite::Exception and ThrownError.
#pragma once

#include <SQLiteCpp/Database.h>

#include <memory>
#include <string>
#include <string_view>

#include "engines/sqlite/undo/undo_writer.hpp"

namespace quorate {

// Returns null unless the database has an ordinary table of that name.
std::shared_ptr<const HistoryTable> layout_in(SQLite::Database& database, const std::string& name);

// Returns the statement's current row.
std::string row_bytes(const RawStatement& row);

class TableState {
 public:
  // The database must outlive the state.
  TableState(SQLite::Database& database, const std::shared_ptr<const HistoryTable>& layout);

  const HistoryTable& layout() const { return *finder_.match().recorded; }
  UndoWriter& finder() { return finder_; }

  // Returns the row that has exactly this one's key; empty if there is none.
  std::string row_with_key_of(const RowImage& row);

 private:
  UndoWriter finder_;
  RowStatement lookup_;
};

}  // namespace quorate
