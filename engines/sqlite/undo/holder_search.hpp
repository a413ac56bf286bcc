// Finds out which rows have had the values by which a transaction's rows refer to others, or are
// referred to. It reads the later history once, and a second time for children if such a value has
// passed to another parent. It stores only rows that have had one of these values.
//
// Uploaded changes have no later history. Their parents are compared with those of today instead.
//
// Threads: the connection's. Throws SQLite::Exception and ThrownError.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "engines/sqlite/undo/key_holders.hpp"
#include "engines/sqlite/undo/net_changes.hpp"
#include "engines/sqlite/undo/reference_reader.hpp"
#include "engines/sqlite/undo/undo_runner.hpp"

namespace quorate {

// What the history has about a table, from the transaction on.
enum class Coverage : std::uint8_t {
  // Every change.
  complete,
  // Not every change. It has no sign that there were others.
  partial,
  // Signs of changes whose rows it lacks: a write without a record, or a new table of that name.
  broken,
};

// A foreign key from or to one of the transaction's tables.
struct FollowedKey {
  struct End {
    ReferenceReader reader;
    // Its number for KeyHolders and RowLineage.
    std::int64_t track = 0;
    // Its place in NetChanges::tables(), if it has one.
    std::optional<std::size_t> table = {};
    Coverage coverage = Coverage::partial;
  };

  End child;
  End parent;
  // KeyHolders has a parent that did not have its value before the transaction, or after it.
  bool has_other_parents = false;
  // It may have handovers, and has children for them.
  bool has_handovers = false;
};

std::vector<FollowedKey> list_followed_keys(SQLite::Database& database, const NetChanges& changes);

// Adds to `holders`:
// - the former parents of the values that matter, if the transaction took the value from them. For
//   uploaded changes, all that are known;
// - the parents that have such a value now, unless they also had it before and after;
// - the children of these parents. If their table's coverage is complete, only those that were
//   written to.
// `target` is nullopt for uploaded changes. It must run before any row is reversed.
void search_holders(std::vector<FollowedKey>& keys, NetChanges& changes,
                    const std::optional<UndoTarget>& target, const UndoContext& context,
                    KeyHolders& holders);

}  // namespace quorate
