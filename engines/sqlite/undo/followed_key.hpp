// The foreign keys that decide which row is which in an undo.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "engines/sqlite/undo/reference_reader.hpp"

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

// A foreign key from or to one of the transaction's tables, or from an ancestor of such a child.
struct FollowedKey {
  struct End {
    ReferenceReader reader;
    // Its number: twice the place of the key for a child, and one more for a parent.
    std::int64_t track = 0;
    // Its place in NetChanges::tables(), if it has one.
    std::optional<std::size_t> table = {};
    Coverage coverage = Coverage::partial;
  };

  End child;
  End parent;
  // KeyHolders has a parent that did not have its value before the transaction, or after it, or
  // that is in doubt.
  bool has_other_parents = false;
  // It may have handovers, and has children for them.
  bool has_handovers = false;
};

inline bool is_parent_track(std::int64_t track) {
  return track % 2 == 1;
}

}  // namespace quorate
