#include "engines/sqlite/pages/page_layout.hpp"

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

#include "core/util/widest_xxh3.hpp"

namespace quorate {

std::uint32_t field_at(std::string_view page, std::size_t offset, std::size_t bytes) {
  std::uint32_t value = 0;
  for (const char byte : page.substr(offset, bytes))
    value = value << 8 | static_cast<unsigned char>(byte);
  return value;
}

void set_field(std::string& page, std::size_t offset, std::size_t bytes, std::uint64_t value) {
  for (std::size_t i = bytes; i-- > 0; value >>= 8) page[offset + i] = static_cast<char>(value);
}

PageLayout layout_of(std::string_view first_page, PageNumber own_page) {
  const std::uint32_t size = field_at(first_page, 16, 2);
  const std::uint32_t page_bytes = size == 1 ? 65'536 : size;
  return {.page_bytes = page_bytes,
          .usable_bytes = page_bytes - field_at(first_page, 20, 1),
          .pages = field_at(first_page, kPageCountField),
          .own_page = own_page};
}

void clear_local_fields(std::string& first_page) {
  set_field(first_page, kJournalModeField, 2, kWriteAheadLog);
  set_field(first_page, 24, 4, 0);
  set_field(first_page, 92, 8, 0);
}

std::string empty_leaf(const PageLayout& layout) {
  constexpr char kTableLeaf = 0x0d;
  std::string page(layout.page_bytes, '\0');
  page[0] = kTableLeaf;
  // Where the cells begin.
  set_field(page, 5, 2, layout.usable_bytes);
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

void throw_damage(const std::string& what) {
  throw SQLite::Exception(what, SQLITE_CORRUPT);
}

void throw_damaged_page(PageNumber page) {
  throw_damage("page " + std::to_string(page) + " does not match its checksum");
}

}  // namespace quorate
