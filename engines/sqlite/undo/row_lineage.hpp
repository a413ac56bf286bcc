// Follows rows through a transaction and the history after it; RowLives says which row is which.
// It stores only the rows that are asked for, and the ancestors of those that were inserted again.
// Each further generation that turns out to be needed takes another reading of the history, up to
// a limit after which all rows of these tables are followed.
//
// Threads: the connection's. Everything here may throw SQLite::Exception and ThrownError.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "engines/sqlite/undo/followed_key.hpp"
#include "engines/sqlite/undo/net_changes.hpp"
#include "engines/sqlite/undo/row_lives.hpp"
#include "engines/sqlite/undo/undo_runner.hpp"
#include "engines/sqlite/undo/value_filter.hpp"

namespace quorate {

class RowLineage {
 public:
  // Whether the rows that have a value on a track are asked for.
  using Matters = std::function<bool(std::int64_t, std::string_view)>;

  // Reads the later history to set the coverage of the keys, and tells `changes` which rows are
  // others although they have the same values. All arguments must outlive the lineage.
  RowLineage(std::vector<FollowedKey>& keys, NetChanges& changes, const UndoTarget& target,
             const UndoContext& context);

  // Whether the later history has an undo of the transaction.
  bool was_undone() const { return was_undone_; }

  // Follows the rows that matter, if anything does, and those of the transaction whose keys were
  // freed or taken since. The next three report what the last call has found.
  void trace(const Matters& matters);
  // Compares the row that the transaction left with the one that has its key now.
  Sameness compare_with_present(const NetChange& change);
  // Whether a row that the transaction deleted has come back, and has another key now.
  bool is_back_elsewhere(const NetChange& change);
  void for_each_present(const FollowedKey::End& end,
                        const std::function<void(std::string_view, const KeyHolder&)>& visit);

 private:
  struct Table {
    std::int64_t number = 0;
    // For keys and prints.
    ReferenceReader reader;
    std::vector<FollowedKey::End*> ends = {};
    bool has_followed_rows = false;
  };
  enum class Extent : std::uint8_t { transaction, history };

  Table* find(std::string_view name);
  Table* add_table(const std::string& name);
  void survey();
  void note_breaks(HistoryBlockReader::Record kind, const HistoryBlockReader& record);
  void find_exchanged_rows();
  void want(const NetChange& change);
  void read(const Matters& matters, Extent extent);
  void follow_row(Table& table, HistoryBlockReader& record);
  bool matters(std::int64_t track, std::string_view value) const;
  bool rely_on(std::int64_t track, std::string_view value);

  std::vector<FollowedKey>& keys_;
  NetChanges& changes_;
  const UndoTarget& target_;
  const UndoContext& context_;
  RowLives lives_;
  // Those of the transaction have their places in NetChanges::tables() as numbers.
  std::map<std::string, Table, TableNameOrder> tables_;
  std::int64_t next_number_ = 0;
  // By table: the keys whose rows are followed.
  ValueFilter wanted_keys_;
  bool wants_keys_ = false;
  // By track: the values of the ancestors that are followed.
  ValueFilter ancestors_;
  Matters matters_;
  bool lacks_ancestors_ = false;
  bool follows_all_ = false;
  bool was_undone_ = false;
};

}  // namespace quorate
