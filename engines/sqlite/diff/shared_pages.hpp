// Finds the subtrees that a table has in both of two states. Their rows need no comparison.
//
// It knows the parent of each page in the earlier state, so a changed page leads to its root. The
// search leaves it with those of the later state. So after the first pair of states, the cost
// depends only on what has changed.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "engines/sqlite/diff/database_image.hpp"

namespace quorate::diff {

// The pages that may differ between two states; nullopt for all.
using SuspectPages = std::optional<std::vector<PageNumber>>;

class SharedPages {
 public:
  // Reads a whole tree. The root 0 is an empty one.
  void learn(const DatabaseImage& image, PageNumber root);

  // Begins a pair of states. All trees that matter must be known as they are in `before`.
  void find_changes(const DatabaseImage& before, const DatabaseImage& after,
                    const SuspectPages& suspects);
  // Whether a page of `before`, or any below it, has changed.
  bool has_changed(PageNumber page) const {
    return page < marks_.size() && marks_[page] == Mark::changed;
  }

  // Marks the shared subtrees of one table, and learns the rest of its later tree.
  void match(const DatabaseImage& before, PageNumber root_before, const DatabaseImage& after,
             PageNumber root_after);
  // Whether this page begins such a subtree.
  bool is_shared(PageNumber page) const { return marks_[page] == Mark::shared; }

  std::size_t size() const { return parents_.size(); }

 private:
  // `offered` begins an unchanged subtree of the table that is being matched.
  enum class Mark : std::uint8_t { none, changed, offered, shared };

  void set(PageNumber page, Mark mark);
  void make_room(const DatabaseImage& image);

  // 0 if the page is in no known tree. For an overflow page, the page that has its cell. A freed
  // page keeps its entry, which can only cause needless comparisons.
  std::vector<PageNumber> parents_;
  std::vector<Mark> marks_;
  std::vector<PageNumber> marked_;
};

}  // namespace quorate::diff
