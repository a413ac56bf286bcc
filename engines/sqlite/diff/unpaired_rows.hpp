// Pairs rows by their identity, if their stored order has not brought them together. It keeps only
// where they are, and sorts that on disk.
#pragma once

#include <array>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/diff/scratch_database.hpp"
#include "engines/sqlite/diff/tree_cursor.hpp"

namespace quorate::diff {

class UnpairedRows {
 public:
  struct Place {
    // 0 if this state has no such row.
    PageNumber page = 0;
    std::size_t index = 0;
  };
  // Returns whether more are wanted.
  using Visit = std::function<bool(Place before, Place after)>;

  void add(bool is_after, std::string identity, const TreeCursor& row);
  // Call it once.
  void pair(const Visit& visit);

 private:
  struct Kept {
    std::string identity;
    bool is_after = false;
    Place place;
  };

  void spill();

  std::vector<Kept> recent_;
  std::array<bool, 2> has_state_{};
  std::optional<SQLite::Database> spilled_;
};

}  // namespace quorate::diff
