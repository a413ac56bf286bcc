// Writes the pages of a batch and the node's row to the file of a copy, and checks each page
// against its checksum. It also tells the readers' ledger which pages to expect. Its owner begins
// the file's transactions, rolls them back, and holds the copy's mutex for a commit.
//
// Threads: the engine's. Everything here may throw SQLite::Exception.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engines/common/value_digest.hpp"
#include "engines/sqlite/pages/checks/page_ledger.hpp"
#include "engines/sqlite/pages/copy/pinned_copy.hpp"
#include "engines/sqlite/pages/history/held_history.hpp"
#include "engines/sqlite/pages/layout/page_changes.hpp"

namespace quorate::pages {

class PageWriter {
 public:
  PageWriter(CommittedCopy& committed, PageFile& file, PageLedger& ledger)
      : committed_(committed), file_(file), ledger_(ledger) {}

  // Takes the next part of a batch; `change` reads `changes`. If the file is ahead, nothing is
  // written to it. `is_known`: the checksums have the batch too.
  void hold(std::string_view changes, PageChangesReader& change, bool is_known, bool file_is_ahead);
  void release() noexcept { held_.reset(); }

  bool has_batch() const { return held_.has_value(); }
  // These three require a batch: the head of its latest part, the number of its pages, and the
  // digest of its parts.
  const ChangesHead& head() const { return held_->head; }
  std::size_t count() const { return held_->checksums.size(); }
  Digest finish_digest() { return held_digest_.finish(); }
  // Returns null if there is none.
  std::unique_ptr<HeldHistory> take_history() {
    return held_ ? std::move(held_->history) : nullptr;
  }
  // Must be called before write_with_row().
  bool changes_schema();

  // Returns PageLayout::row_page() with this row, and with what is held.
  std::string page_with(const OwnRow& row, const PageLayout& layout);
  // Writes what is left: the row, and page 1, which must come last.
  void write_with_row(const PageLayout& after, const std::string& row_page);
  // Commits the file.
  void commit_checked(const PageLayout& after, std::string_view row_page);
  // Gives the copy the checksums of what is held. See RecentPages::add() for the digests.
  void commit_checksums(std::span<const std::uint64_t> passed_digests = {});
  // Replaces the ledger's checksums with the copy's.
  void fill_ledger();

 private:
  // The parts of a batch so far.
  struct Held {
    ChangesHead head;
    std::vector<std::pair<PageNumber, std::uint64_t>> checksums = {};
    // Written last, see PageFile::write_first_page(). Empty if it has not changed.
    std::string first_page = {};
    // The page that had the row has been given other content.
    bool has_former_own_page = false;
    // Null if the batch has none.
    std::unique_ptr<HeldHistory> history = {};
  };

  const PageLayout& layout() const { return committed_.layout; }
  const Checksums& checksums() const { return committed_.checksums; }
  void write_page(const PageChangesReader& change);
  void check_whole(const Held& held) const;

  CommittedCopy& committed_;
  PageFile& file_;
  PageLedger& ledger_;
  std::optional<Held> held_;
  ValueDigest held_digest_;
  std::string page_;
};

}  // namespace quorate::pages
