// Finds the rows that only look like those of the transaction, and those whose reversal would make
// a reference mean another row. A reference means the row that had its value when it was written,
// and not whichever row has that value later.
//
// Threads: the connection's. Everything here may throw SQLite::Exception and ThrownError.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engines/sqlite/undo/holder_search.hpp"
#include "engines/sqlite/undo/text_indexes.hpp"

namespace quorate {

class IdentityCheck {
 public:
  // May write to the database. The check goes on with what it has written.
  using OnConflict = std::function<void(const NetChange&, const RowConflict&)>;

  // Reads the later history, so no row may have been reversed yet. The changes and the context must
  // outlive the check.
  IdentityCheck(NetChanges& changes, const UndoCommand& command, const UndoContext& context);

  // Whether a foreign key refers to the table at this place of NetChanges::tables().
  bool is_parent(std::size_t table) const;

  // For a row that has the values that the transaction left: a conflict if it only looks the same,
  // because it is another row, or was written for another parent since.
  std::optional<RowConflict> check_present(const NetChange& change);
  bool was_undone() const { return lineage_.was_undone(); }
  // For a row that the transaction deleted: a conflict if an earlier undo has put it back, and its
  // key is free only because it has another one now.
  std::optional<RowConflict> check_absent(const NetChange& change);

  // These two judge the state in which all rows without a conflict are reversed.

  // A conflict if the row would come back under another parent than it had.
  std::optional<RowConflict> check_parents(const NetChange& change);
  // Finds the parents that would leave their key, and with it their children, to another row.
  void check_children(bool is_backwards, const OnConflict& on_conflict);

  // The tables whose rows were told by their keys alone, in the checks since the last reset.
  const TableNames& unverified() const { return unverified_; }
  void reset_unverified() { unverified_ = unverified_present_; }

 private:
  std::optional<RowConflict> check_rewritten(const NetChange& change);
  std::optional<RowConflict> check_parent(FollowedKey& key, const NetChange& change);
  std::optional<RowConflict> check_handover(FollowedKey& key, const KeyHolders::Handover& handover);
  std::optional<RowConflict> doubt(const std::string& table, const std::string& question);
  std::optional<RowConflict> doubt_present(const std::string& table, const std::string& question);
  std::string shown(const FollowedKey::End& end) const;

  NetChanges& changes_;
  const SharedValue<Rights>& rights_;
  const bool trusts_keys_;
  std::vector<FollowedKey> keys_;
  KeyHolders holders_;
  RowLineage lineage_;
  TableNames unverified_;
  // Those from check_present(), which no reset removes.
  TableNames unverified_present_;
};

}  // namespace quorate
