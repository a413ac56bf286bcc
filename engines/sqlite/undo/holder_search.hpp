// Finds out which rows have had the values by which a transaction's rows refer to others, or are
// referred to. It traces the parents, and then the children if such a value has passed to another
// parent.
//
// Threads: the connection's. Throws SQLite::Exception and ThrownError.
#pragma once

#include <vector>

#include "engines/sqlite/undo/followed_key.hpp"
#include "engines/sqlite/undo/key_holders.hpp"
#include "engines/sqlite/undo/net_changes.hpp"
#include "engines/sqlite/undo/row_lineage.hpp"

namespace quorate {

std::vector<FollowedKey> list_followed_keys(Connection& connection, const NetChanges& changes);

// Adds to `holders`:
// - the former parents of the values that matter, if the transaction took the value from them;
// - the parents that have such a value now, unless they also had it before and after for certain;
// - the children of these parents. If their table's coverage is complete, only those that were
//   written to.
// It must run before any row is reversed.
void search_holders(std::vector<FollowedKey>& keys, NetChanges& changes, RowLineage& lineage,
                    KeyHolders& holders);

}  // namespace quorate
