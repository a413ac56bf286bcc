// Visits the rows of a b-tree in their stored order, and leaves out chosen subtrees.
#pragma once

#include <functional>
#include <vector>

#include "engines/sqlite/diff/tree_page.hpp"

namespace quorate::diff {

class TreeCursor {
 public:
  // Is asked before a page is read. A root counts as its own parent.
  using Enters = std::function<bool(PageNumber page, PageNumber parent)>;

  // Stands at the first row. The root 0 is an empty tree. The image must outlive it.
  TreeCursor(const DatabaseImage& image, PageNumber root, Enters enters);

  explicit operator bool() const { return !path_.empty(); }
  void next();

  // Valid until next().
  TreeCell cell() const { return path_.back().page.row(index()); }
  PageNumber page() const { return path_.back().page.number(); }
  std::size_t index() const { return path_.back().steps / 2 - 1; }

 private:
  struct Level {
    TreePage page;
    // Children and rows take turns, beginning with a child.
    std::size_t steps = 0;
  };

  void enter(PageNumber page, PageNumber parent);

  const DatabaseImage& image_;
  const Enters enters_;
  std::vector<Level> path_;
  std::size_t entered_ = 0;
};

}  // namespace quorate::diff
