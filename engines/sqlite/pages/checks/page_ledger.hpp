// The checksum that each page of a database must have, for connections that read it at different
// commits while one connection writes. A page counts as right if it has had that checksum at some
// time since the reader's transaction began, so an older version of a page is wrong too.
//
// Threads: one writer; each Reader belongs to one thread at a time. Checking a page that has not
// changed takes no lock.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <limits>
#include <mutex>
#include <unordered_map>
#include <vector>

#include "engines/sqlite/pages/layout/checksums.hpp"

namespace quorate::pages {

class PageLedger {
 public:
  class Reader {
   public:
    // The ledger must outlive the reader.
    explicit Reader(PageLedger& ledger);
    ~Reader();
    Reader(const Reader&) = delete;
    Reader& operator=(const Reader&) = delete;

    // The transaction must see all commits that were settled before begin().
    void begin();
    void end() { from_ = kIdle; }
    bool has_begun() const { return from_.load(std::memory_order_relaxed) != kIdle; }
    // Also true for a page whose checksum is not known.
    bool accepts(PageNumber page, std::uint64_t checksum) const;

   private:
    friend class PageLedger;
    static constexpr std::uint64_t kIdle = std::numeric_limits<std::uint64_t>::max();

    PageLedger& ledger_;
    // The number of the first change that the transaction may not see.
    std::atomic<std::uint64_t> from_ = kIdle;
  };

  // Replaces all checksums, for open transactions too. Pages beyond these are not known.
  void reset(const Checksums& checksums);
  // Must be called for each page of a commit, before that becomes visible.
  void expect(PageNumber page, std::uint64_t checksum);
  // One of these two must follow: the commit is visible, or it has failed.
  void settle();
  void undo();

  // [any] Whether a page has failed its check since reset().
  void note_damage() { has_damage_ = true; }
  bool has_damage() const { return has_damage_; }

 private:
  using Table = std::vector<std::atomic<std::uint64_t>>;
  struct Change {
    PageNumber page = 0;
    std::uint64_t former = 0;
    // The number of the page's change before this one, or 0.
    std::uint64_t previous = 0;
  };

  std::uint64_t current(PageNumber page) const;
  // These require the mutex.
  Table& table_with(PageNumber page);
  void change(PageNumber page, std::uint64_t checksum);
  void drop_seen_changes();

  // The last of tables_, by page number. 0: not known.
  std::atomic<const Table*> table_ = nullptr;
  // The number of the first change that is not settled.
  std::atomic<std::uint64_t> settled_ = 1;
  std::atomic<bool> has_damage_ = false;

  // Guards everything below.
  mutable std::mutex mutex_;
  // Each is at least twice as large as the one before it, which a reader may still be looking at.
  std::deque<Table> tables_;
  // Numbered from first_change_ on.
  std::deque<Change> changes_;
  std::uint64_t first_change_ = 1;
  std::unordered_map<PageNumber, std::uint64_t> last_change_;
  std::size_t drop_at_ = 0;
  std::vector<const Reader*> readers_;
};

}  // namespace quorate::pages
