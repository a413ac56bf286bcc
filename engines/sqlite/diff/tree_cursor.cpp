#include "engines/sqlite/diff/tree_cursor.hpp"
#include <algorithm>

namespace quorate::diff {

TreeCursor::TreeCursor(const DatabaseImage& image, PageNumber root, Enters enters)
    : image_(image), enters_(std::move(enters)) {
  if (root > image.pages()) throw UnreadableDatabase("a table's first page is missing");
  if (root != 0) enter(root, root);
  next();
}

void TreeCursor::enter(PageNumber page, PageNumber parent) {
  if (!enters_(page, parent)) return;
  if (path_.size() == TreePage::kMaxDepth || ++entered_ > image_.pages())
    throw UnreadableDatabase("a table's pages form no tree");
  path_.push_back({.page = TreePage(image_, page)});
}

void TreeCursor::next() {
  while (!path_.empty()) {
    const TreePage& current = path_.back().page;
    const std::size_t step = path_.back().steps++;
    const std::size_t place = step / 2;
    if (place >= std::max(current.rows(), current.children())) {
      path_.pop_back();
    } else if (step % 2 == 1) {
      if (place < current.rows()) return;
    } else if (place < current.children()) {
      enter(current.child(place), current.number());
    }
  }
}

}  // namespace quorate::diff
