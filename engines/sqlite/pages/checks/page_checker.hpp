// Checks and stamps the pages of one connection of a CheckedVfs. It follows the connection's locks
// and its view of the WAL index (https://sqlite.org/walformat.html), which tell when a transaction
// begins and ends, and which page a frame of the write-ahead log is taken for.
//
// Threads: the connection's.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engines/sqlite/format/wal_layout.hpp"
#include "engines/sqlite/pages/checks/checked_vfs.hpp"

namespace quorate::pages {

class PageChecker {
 public:
  PageChecker(CheckedVfs::Check check, PageLedger& ledger)
      : check_(check), ledger_(ledger), reader_(ledger) {}

  // Take the arguments of xShmMap and xShmLock, once these have succeeded.
  void note_mapping(int region, const volatile void* address);
  void note_unmapped() { regions_.clear(); }
  void note_lock(int lock, int flags);
  // Must be called before the write lock is released.
  void end_writing();

  // Take bytes that have just been read. Return false if they are a page, and wrong.
  bool check_in_database(std::span<char> bytes, std::uint64_t at);
  bool check_in_log(std::span<char> bytes, std::uint64_t at);
  // Writes the bytes to the WAL, and stamps each frame that they complete. Returns SQLite's code,
  // which is an error if the pages have no room for stamps.
  int write_stamped(sqlite3_file* wal, std::span<char> bytes, std::uint64_t at);

  // The index in the header stamp of page 1, as last read. Only a plain database has one.
  std::uint64_t stamped_index() const;

 private:
  std::uint32_t index_word(std::uint64_t position) const;
  PageNumber page_of_frame(std::uint64_t at) const;
  bool is_right(PageNumber page, std::span<char> bytes);
  bool check(PageNumber page, std::span<char> bytes);
  bool stamp(std::span<char> frame);
  // Takes a piece of one frame that is about to be written. If it is the last one, puts the stamp
  // into it, or into the file.
  int stamp_if_last(sqlite3_file* wal, std::span<char> bytes, ByteRange piece);

  const CheckedVfs::Check check_;
  PageLedger& ledger_;
  PageLedger::Reader reader_;
  std::vector<const volatile std::uint32_t*> regions_;
  // Known once a page has been read.
  format::WalLayout layout_;
  // What the transaction has written to the WAL, and which parts of pages still await their stamp.
  ByteRanges written_;
  ByteRanges unstamped_;
  // While a transaction has written pages: the number of commits before it.
  std::optional<std::uint32_t> commits_before_;
  // As last read, without its local fields.
  std::string first_page_;
};

}  // namespace quorate::pages
