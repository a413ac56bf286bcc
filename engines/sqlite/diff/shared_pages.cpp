#include "engines/sqlite/diff/shared_pages.hpp"

#include <algorithm>
#include <ranges>
#include <string>
#include <utility>

#include "engines/sqlite/diff/tree_cursor.hpp"

namespace quorate::diff {

void SharedPages::make_room(const DatabaseImage& image) {
  parents_.resize(std::max<std::size_t>(parents_.size(), image.pages() + 1));
  marks_.resize(parents_.size());
}

void SharedPages::set(PageNumber page, Mark mark) {
  if (std::exchange(marks_[page], mark) == Mark::none) marked_.push_back(page);
}

void SharedPages::learn(const DatabaseImage& image, PageNumber root) {
  make_room(image);
  const auto enters = [this](PageNumber page, PageNumber parent) {
    parents_[page] = parent;
    if (marks_[page] != Mark::offered) return true;
    set(page, Mark::shared);
    return false;
  };
  for (TreeCursor rows(image, root, enters); rows; rows.next()) {
    for (RecordBytes record(image, rows.cell()); record.left() != 0;) {
      record.take_some(record.left());
      if (record.page() != 0) parents_[record.page()] = rows.page();
    }
  }
}

void SharedPages::find_changes(const DatabaseImage& before, const DatabaseImage& after,
                               const SuspectPages& suspects) {
  make_room(after);
  for (const PageNumber page : std::exchange(marked_, {})) marks_[page] = Mark::none;
  const bool is_same_format =
      before.usable_bytes() == after.usable_bytes() && before.encoding() == after.encoding();
  std::string earlier;
  std::string later;
  const auto check = [&](PageNumber page) {
    if (page > before.pages() || parents_[page] == 0 || has_changed(page)) return;
    if (is_same_format && page <= after.pages()) {
      before.read(page, earlier);
      after.read(page, later);
      const std::size_t start = page == 1 ? format::kHeaderBytes : 0;
      if (earlier.compare(start, earlier.size(), later, start) == 0) return;
    }
    for (; !has_changed(page); page = parents_[page]) set(page, Mark::changed);
  };
  const bool checks_all = !suspects || !is_same_format;
  if (!checks_all) std::ranges::for_each(*suspects, check);
  for (PageNumber page = checks_all ? 1 : after.pages() + 1; page <= before.pages(); ++page)
    check(page);
}

void SharedPages::match(const DatabaseImage& before, PageNumber root_before,
                        const DatabaseImage& after, PageNumber root_after) {
  const std::size_t first_offer = marked_.size();
  const auto enters = [this](PageNumber page, PageNumber /*parent*/) {
    if (!has_changed(page)) set(page, Mark::offered);
    return has_changed(page);
  };
  for (TreeCursor rows(before, root_before, enters); rows;) rows.next();
  learn(after, root_after);
  // Another table may have such a page now, as after a rename.
  for (const PageNumber page : std::views::drop(marked_, first_offer)) {
    if (!is_shared(page)) marks_[page] = Mark::none;
  }
}

}  // namespace quorate::diff
