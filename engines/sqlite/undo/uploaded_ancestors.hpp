// Uploaded changes have no later history, so a parent counts as the same row if it has the same
// values. That says nothing if a row that it refers to is not the same, directly or through others.
//
// Threads: the connection's. Throws SQLite::Exception.
#pragma once

#include <string>
#include <vector>

#include "engines/sqlite/undo/followed_key.hpp"
#include "engines/sqlite/undo/key_holders.hpp"
#include "engines/sqlite/undo/net_changes.hpp"

namespace quorate {

// Whether the parent that has this value now has all values of this row.
bool has_equal_row(ReferenceReader& reader, const RowImage& row, const std::string& value);

// Clears FormerParent::is_present of the parents that have an ancestor without an equal row.
void check_uploaded_ancestors(std::vector<FollowedKey>& keys, NetChanges& changes,
                              KeyHolders& holders);

}  // namespace quorate
