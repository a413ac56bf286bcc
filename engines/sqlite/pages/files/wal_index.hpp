// Reads the index of a WAL, which all connections share (https://sqlite.org/walformat.html).
//
// Threads: the connection's. Throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

#include <cstdint>
#include <set>

#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::pages {

inline sqlite3_file* database_file_of(sqlite3* connection) {
  sqlite3_file* file = nullptr;
  sqlite3_file_control(connection, "main", SQLITE_FCNTL_FILE_POINTER, &file);
  return file;
}

class WalIndex {
 public:
  // Each region begins with so many words: first the index's header, then the page of each frame.
  static constexpr std::uint64_t kRegionWords = 4096;
  static constexpr std::uint64_t kHeaderWords = 34;

  explicit WalIndex(sqlite3* connection) : file_(database_file_of(connection)) {}

  std::uint32_t header_word(std::size_t position) const { return region(0)[position]; }

  // Returns the pages beyond this one that have a committed frame. Nobody may commit meanwhile.
  std::set<PageNumber> pages_after(PageNumber last) const {
    // The field mxFrame.
    const std::uint64_t end = kHeaderWords + header_word(4);
    const volatile std::uint32_t* words = region(0);
    std::set<PageNumber> pages;
    for (std::uint64_t at = kHeaderWords; at < end; ++at) {
      if (at % kRegionWords == 0) words = region(static_cast<int>(at / kRegionWords));
      if (const PageNumber page = words[at % kRegionWords]; page > last) pages.insert(page);
    }
    return pages;
  }

 private:
  const volatile std::uint32_t* region(int number) const {
    constexpr int kRegionBytes = 32'768;
    volatile void* words = nullptr;
    const int code = file_->pMethods->xShmMap(file_, number, kRegionBytes, 0, &words);
    if (code == SQLITE_OK && words != nullptr) return static_cast<volatile std::uint32_t*>(words);
    throw SQLite::Exception("The index of the write-ahead log cannot be read", SQLITE_IOERR_SHMMAP);
  }

  sqlite3_file* file_;
};

}  // namespace quorate::pages
