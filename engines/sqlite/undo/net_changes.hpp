// The net effect of any number of changes on each row, in a temporary database of its own. A row
// is followed through changes of its key. One that is inserted with the key of a deleted row
// continues it, as its replacement.
//
// Threads: one at a time. Everything here may throw SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/history/history_block.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/request_limits.hpp"

namespace quorate {

// Valid only during the call that it is passed to.
struct NetChange {
  // Counts the rows in the order in which they were first changed.
  std::int64_t id = 0;
  // Its place in NetChanges::tables().
  std::size_t table = 0;
  // The row before the first change, and after the last. One of them may be empty.
  RowImage before;
  RowImage after;
  // The same in the format of value_bytes.
  std::string_view before_bytes;
  std::string_view after_bytes;
  // Neither is empty, but the row was deleted, and another one inserted with its key.
  bool is_replaced = false;
  // It was replaced by a row with the same values, which is another one all the same.
  bool is_exchanged = false;
  // What the row was set aside with; see NetChanges::set_aside().
  std::string_view kept;
};

struct RowConflict {
  // As in docs/reference/undo.md.
  std::string reason;
  std::string detail;
};

// Returns the key of a row, as NetChanges knows it.
std::string key_bytes(const HistoryTable& table, const RowImage& row);

// Opens a temporary database with these tables. Nothing is ever committed, and its file has no
// name.
SQLite::Database open_scratch(const char* schema);

// Makes the database's statements ask the guard, which must outlive it, after so many instructions.
void interrupt_when_over(SQLite::Database& database, RequestGuard& guard, int instructions);

class NetChanges {
 public:
  // Which rows a pass reads, by what was done to them. `replaced` includes unchanged ones.
  enum class Rows : std::uint8_t {
    all,
    inserted,
    updated,
    deleted,
    not_deleted,
    replaced,
    set_aside
  };
  using Visitor = std::function<void(const NetChange&)>;

  // The guard can interrupt everything here. It must outlive the changes.
  explicit NetChanges(RequestGuard& guard);

  // Adds the reader's current row. Returns false if its table had another layout in an earlier one.
  bool add(HistoryBlockReader& reader);
  const std::vector<std::shared_ptr<const HistoryTable>>& tables() const { return tables_; }

  // Passes on the rows that are not in conflict, and that differ from what they were.
  void for_each(Rows rows, bool is_backwards, const Visitor& visit);
  // The same for one row.
  void for_row(std::int64_t id, const Visitor& visit);
  // Whether a pass would read this row.
  bool is_undone(std::int64_t id);
  // Returns the id of the row that the changes have left with this key, if a pass would read it.
  std::optional<std::int64_t> undone_at(std::size_t table, std::string_view key);

  // These two may be called during a pass.
  void note_exchanged(std::int64_t id);
  void add_conflict(std::int64_t id, const RowConflict& conflict);
  std::uint64_t conflicts() const { return conflicts_; }
  void for_first_conflicts(std::size_t most,
                           const std::function<void(const NetChange&, RowConflict)>& visit);

  // Notes a row for a later pass, or takes it off that list.
  void set_aside(std::int64_t id, std::string_view kept);
  void take_back(std::int64_t id);
  void clear_set_aside();

  // For further tables that may not fit into memory.
  SQLite::Database& scratch() { return scratch_; }

 private:
  std::optional<std::size_t> number_of(const std::shared_ptr<const HistoryTable>& table);
  void read(const RawStatement& row, NetChange& change) const;

  SQLite::Database scratch_;
  RawStatement add_;
  RawStatement free_key_;
  RawStatement move_key_;
  RawStatement one_row_;
  RawStatement is_undone_;
  RawStatement undone_at_;
  RawStatement note_exchanged_;
  RawStatement add_conflict_;
  RawStatement set_aside_;
  RawStatement take_back_;
  std::vector<std::shared_ptr<const HistoryTable>> tables_;
  std::map<std::string, std::size_t, std::less<>> numbers_;
  // Of the last row that was added.
  std::shared_ptr<const HistoryTable> last_table_;
  std::size_t last_number_ = 0;
  std::uint64_t conflicts_ = 0;
};

}  // namespace quorate
