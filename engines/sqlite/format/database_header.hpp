// The first 100 bytes of a database: https://sqlite.org/fileformat.html#the_database_header
#pragma once

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>

namespace quorate {

// The first page is 1.
using PageNumber = std::uint32_t;

namespace format {

inline constexpr std::string_view kDatabaseMagic("SQLite format 3\0", 16);

// Offsets of fields.
inline constexpr std::size_t kJournalModeField = 18;
inline constexpr std::size_t kWriteVersionField = 18;
inline constexpr std::size_t kReadVersionField = 19;
inline constexpr std::size_t kChangeCounterField = 24;
inline constexpr std::size_t kPageCountField = 28;
inline constexpr std::size_t kSchemaCookieField = 40;
inline constexpr std::size_t kSqliteVersionField = 96;
inline constexpr std::size_t kHeaderBytes = 100;

// Values of the two bytes of kJournalModeField.
inline constexpr std::uint16_t kRollbackJournal = 0x0101;
inline constexpr std::uint16_t kWriteAheadLog = 0x0202;

// These two read and write a big-endian integer, as all of SQLite's files have them.
inline std::uint32_t field_at(std::string_view page, std::size_t offset, std::size_t bytes = 4) {
  std::uint32_t value = 0;
  for (const char byte : page.substr(offset, bytes))
    value = value << 8 | static_cast<unsigned char>(byte);
  return value;
}
inline void set_field(std::string& page, std::size_t offset, std::size_t bytes,
                      std::uint64_t value) {
  for (std::size_t i = bytes; i-- > 0; value >>= 8) page[offset + i] = static_cast<char>(value);
}

inline bool is_page_size(std::uint32_t bytes) {
  return std::has_single_bit(bytes) && bytes >= 512 && bytes <= 65'536;
}

inline bool has_sqlite_magic(std::string_view header) {
  return header.size() >= kHeaderBytes && header.starts_with(kDatabaseMagic);
}

// Requires only the bytes up to kReadVersionField.
inline bool is_in_wal_mode(std::string_view header) {
  return header.size() > kReadVersionField && header.starts_with(kDatabaseMagic) &&
         header[kReadVersionField] == 2;
}

// Before 3.7, SQLite kept no page count, and updated only the first of these two counters.
inline bool has_current_page_count(std::string_view header) {
  return field_at(header, kChangeCounterField) == field_at(header, 92);
}

}  // namespace format
}  // namespace quorate
