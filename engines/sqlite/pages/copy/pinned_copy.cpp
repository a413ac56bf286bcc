#include "engines/sqlite/pages/copy/pinned_copy.hpp"

#include <sqlite3.h>

#include "engines/sqlite/pages/layout/header_stamp.hpp"

namespace quorate::pages {

PinnedCopy::PinnedCopy(CommittedCopy& copy)
    : pages_(copy.file, PageFile::Access::read),
      state_(state_file_of(copy.file), StateDatabase::Access::read) {
  const std::lock_guard lock(copy.mutex);
  if (!copy.is_level) throw SQLite::Exception("it is in the middle of an entry", SQLITE_BUSY);
  // The first read of a transaction determines what it sees.
  std::string first_page;
  pages_.read(1, first_page);
  state_.database().exec("BEGIN");
  state_.applied_index();
  row_ = copy.row;
  layout_ = copy.layout;
  checksums_ = copy.checksums;
}

bool PinnedCopy::has_row(const std::string& page) const {
  if (layout_.policy().has_own_table) return page == own_page_with(row_, layout_);
  std::string stamped = page;
  put_header_stamp(stamped, row_);
  return page == stamped;
}

void PinnedCopy::for_each_page(const std::function<void(std::string_view)>& take) {
  std::string bytes;
  for (PageNumber page = 1; page <= layout_.pages; ++page) {
    pages_.read(page, bytes);
    if (page == layout_.row_page() && !has_row(bytes)) throw_damaged_page(page);
    make_common(layout_, page, bytes);
    if (checksum_of(page, bytes) != checksums_.of(page)) throw_damaged_page(page);
    take(bytes);
  }
}

}  // namespace quorate::pages
