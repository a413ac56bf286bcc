#include "engines/sqlite/pages/layout/page_layout.hpp"

#include "base/util/widest_xxh3.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate::pages {

PageLayout layout_of(std::string_view first_page, PageNumber own_page) {
  const std::uint32_t size = format::field_at(first_page, 16, 2);
  const std::uint32_t page_bytes = size == 1 ? 65'536 : size;
  return {.page_bytes = page_bytes,
          .usable_bytes = page_bytes - format::field_at(first_page, 20, 1),
          .pages = format::field_at(first_page, format::kPageCountField),
          .own_page = own_page};
}

void clear_local_fields(std::string& first_page) {
  format::set_field(first_page, format::kJournalModeField, 2, format::kWriteAheadLog);
  format::set_field(first_page, 24, 4, 0);
  format::set_field(first_page, 92, 8, 0);
}

std::string empty_leaf(const PageLayout& layout) {
  constexpr char kTableLeaf = 0x0d;
  std::string page(layout.page_bytes, '\0');
  page[0] = kTableLeaf;
  // Where the cells begin.
  format::set_field(page, 5, 2, layout.usable_bytes);
  return page;
}

void make_common(const PageLayout& layout, PageNumber page, std::string& bytes) {
  if (page == 1) clear_local_fields(bytes);
  if (page == 1 && !layout.policy().has_own_table)
    bytes.replace(kHeaderStampField, kHeaderStampBytes, kHeaderStampBytes, '\0');
  if (page == layout.own_page) bytes = empty_leaf(layout);
}

std::uint64_t checksum_of(PageNumber page, std::string_view bytes) {
  // A seed would cost more than a second round.
  const std::uint64_t of_bytes = xxh3::hash64(bytes);
  return XXH3_64bits_withSeed(&of_bytes, sizeof(of_bytes), page);
}

void throw_damaged_page(PageNumber page) {
  throw_damage("page " + std::to_string(page) + " does not match its checksum");
}

}  // namespace quorate::pages
