// Applying a row removes the rows that are in its way. If all is well, each of them has a change of
// its own later in the same batch. This finds those that have none.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/changes.hpp"
#include "engines/sqlite/table_shape.hpp"

struct sqlite3;

namespace quorate {

class DisplacedRows {
 public:
  // Takes the connection's pre-update hook while it exists.
  explicit DisplacedRows(sqlite3* database);
  ~DisplacedRows();
  DisplacedRows(const DisplacedRows&) = delete;
  DisplacedRows& operator=(const DisplacedRows&) = delete;

  // Must be called before each change of a row is applied. `is_there` tells whether its row exists.
  void expect(const TableShape& shape, const Change& change, bool is_there);
  // Must be called before a definition, after which a key may mean another row.
  void settle();

  // Returns the name of a table that has lost a row so far, or an empty string.
  const std::string& find_loss() {
    settle();
    return lost_in_;
  }

 private:
  static void on_change(void* self, sqlite3* database, int operation, const char*, const char*,
                        long long old_id, long long);

  sqlite3* const database_;
  // The table that a row is being written to, or null.
  const TableShape* writes_to_ = nullptr;
  // Tables and keys. Large integers in the key of a WITHOUT ROWID table are rounded, so several
  // rows may seem to have the same key.
  using Row = std::pair<std::string, std::string>;
  std::multiset<Row> rows_;
  // The row that is being replaced, until SQLite has deleted it.
  std::optional<Row> own_;
  // Such rows are missing because a change has removed them.
  std::set<Row> cleared_;
  std::string lost_in_;
};

}  // namespace quorate
