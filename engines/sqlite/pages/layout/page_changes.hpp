// The changes that log entries carry: the bytes that a batch has changed in each page
// (docs/internals/formats.md). Reading malformed ones throws SQLite::Exception (SQLITE_CORRUPT).
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "base/data/bytes.hpp"
#include "base/util/error.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::pages {

// What a batch has done, for people who look through a backup. No node acts on it.
struct BatchSummary {
  struct Rows {
    std::uint64_t inserted = 0;
    std::uint64_t changed = 0;
    std::uint64_t deleted = 0;
  };
  std::map<std::string, Rows, std::less<>> tables;
  // The statements that have changed the schema, separated by "; ".
  std::string definitions;
  // The users, and the mount.
  std::set<std::string> writers = {};
  // How many transactions of SQL have changed something. 0 if it is not known, or at most one.
  std::uint64_t transactions = 0;
  // The batch builds on pages that have changed outside the log.
  bool follows_repair = false;
};

// Each part of a batch begins with this.
struct ChangesHead {
  // Of the pages before the batch.
  std::uint64_t digest_before = 0;
  // Of the pages after it. Set in the last part.
  std::uint64_t digest_after = 0;
  // These three are as of the end of the batch.
  PageNumber pages = 0;
  PageNumber own_page = 0;
  std::uint32_t sqlite_version = 0;
  bool is_last = false;
};

class PageChangesWriter {
 public:
  // Adds a page. `before` is empty if the page is new. Returns false, and adds nothing, if the page
  // has not changed. Otherwise sets `checksum` to that of `after`.
  bool add(PageNumber page, std::string_view before, std::string_view after,
           std::uint64_t& checksum);
  // Adds a page as a PageChangesReader describes it.
  void add_runs(PageNumber page, std::uint64_t checksum, bool is_new, std::string_view runs);
  void reserve(std::size_t bytes) { pages_.reserve(bytes); }
  std::size_t size() const { return pages_.size(); }
  // Returns the part, compressed if it is large and a sample shrinks, and begins the next one.
  std::string take(const ChangesHead& head, const BatchSummary& summary,
                   std::string_view history = {});

 private:
  std::string pages_;
};

class PageChangesReader {
 public:
  // The part must outlive the reader.
  explicit PageChangesReader(std::string_view part);
  PageChangesReader(const PageChangesReader&) = delete;
  PageChangesReader& operator=(const PageChangesReader&) = delete;

  const ChangesHead& head() const { return head_; }
  BatchSummary summary() const;
  // See append_item(). Empty if the part adds nothing to the history of rows.
  std::string_view history() const { return history_; }

  // Moves to the next page. Returns false if there is none.
  bool next();
  PageNumber page() const { return page_; }
  std::uint64_t checksum() const { return checksum_; }
  // The change starts from zeros instead of the page as it is.
  bool is_new() const { return is_new_; }
  std::string_view runs() const { return runs_; }
  void patch(std::string& bytes) const;

 private:
  std::string decompressed_;
  Decoder rest_;
  ChangesHead head_;
  std::string_view summary_;
  std::string_view history_;
  PageNumber page_ = 0;
  std::uint64_t checksum_ = 0;
  bool is_new_ = false;
  std::string_view runs_;
};

// Returns false for the rows of release 0.2 (core/data/changes.hpp), and for no changes at all.
bool are_page_changes(std::string_view part);
bool are_uncompressed_changes(std::string_view part);

// Returns the summary that the last part of a batch has. Error: corrupt.
Result<BatchSummary> summary_in(std::string_view part);

}  // namespace quorate::pages
