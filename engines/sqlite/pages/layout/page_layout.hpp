// The pages of a database as all nodes have them. They differ from those in a node's file in two
// places: the fields of page 1 that each connection writes for itself are cleared, and so is the
// node's own row: the page of _cluster_meta, or the stamp in a plain database's header. See
// https://sqlite.org/fileformat.html.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/storage/database_policy.hpp"
#include "engines/sqlite/format/database_header.hpp"

namespace quorate::pages {

struct PageLayout {
  std::uint32_t page_bytes = 0;
  // Without the bytes that an extension has reserved at the end of each page.
  std::uint32_t usable_bytes = 0;
  PageNumber pages = 0;
  // The only page of _cluster_meta. VACUUM may move it. 0 in a plain database.
  PageNumber own_page = 0;

  const DatabasePolicy& policy() const { return own_page == 0 ? kPlainPolicy : kMainPolicy; }
  // The page that each entry changes, to say how far the file has come.
  PageNumber row_page() const { return own_page == 0 ? 1 : own_page; }
  // The page at 1 GiB is for locks. It reads as zeros and cannot be written.
  PageNumber lock_page() const { return (1U << 30) / page_bytes + 1; }
  std::uint64_t file_bytes() const { return std::uint64_t{pages} * page_bytes; }
};

// Where page 1 has the stamp, in bytes that SQLite reserves.
inline constexpr std::size_t kHeaderStampField = 72;
inline constexpr std::size_t kHeaderStampBytes = 20;

// In place of a version of SQLite: an application's own has computed the indexes, through a mount.
// Nothing may rebuild them. A file has it in kSqliteVersionField.
inline constexpr std::uint32_t kApplicationsSqlite = 1;

// Returns the layout that page 1 describes.
PageLayout layout_of(std::string_view first_page, PageNumber own_page);

// Clears the journal mode, the change counters and the version of SQLite in page 1.
void clear_local_fields(std::string& first_page);

// Returns a page of a table without rows.
std::string empty_leaf(const PageLayout& layout);

// Turns a page of a file into the one that all nodes have.
void make_common(const PageLayout& layout, PageNumber page, std::string& bytes);

std::uint64_t checksum_of(PageNumber page, std::string_view bytes);

// Throws SQLite::Exception with SQLITE_CORRUPT.
[[noreturn]] void throw_damaged_page(PageNumber page);

}  // namespace quorate::pages
