// A database file and its WAL, as an application's SQLite writes them. It finds each commit in the
// writes to the WAL, and knows which pages SQLite sees once the accepted commits are published.
//
// A wrong belief would corrupt every node, so it fails closed. A commit must directly follow the
// last accepted one, and the database file takes only pages of accepted commits.
//
// Threads: one at a time, except for read_page(). Errors: disk_full and io_error of the cache;
// not_permitted, for a write that SQLite would not make; pages_stale, if the last accepted commit
// turns out not to be published; corrupt, if the files cannot be followed any more.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "clients/mount/appended_frames.hpp"
#include "clients/mount/checked_file.hpp"
#include "protocol/pages/page_list.hpp"

namespace quorate::mount {

// A transaction whose frames are complete, and that SQLite has not published yet.
struct HeldCommit {
  std::vector<WalPage> frames;
  // Those that exist after it, with each page by which the database grows, in ascending order.
  std::vector<WalPage> pages = {};
  PageNumber page_count = 0;
  std::uint64_t digest_before = 0;
  std::uint64_t digest_after = 0;
};

std::unexpected<Error> not_by_sqlite();

class LocalReplica {
 public:
  // The file must have the pages of one entry, and the WAL must be empty.
  LocalReplica(CheckedFile database, CacheFile wal)
      : database_(std::move(database)),
        wal_(std::move(wal)),
        layout_{.page_bytes = database_.page_bytes()},
        checksums_(database_.checksums()),
        writer_{.frames = AppendedFrames(layout_)} {}

  const CheckedFile& database() const { return database_; }
  const CacheFile& wal() const { return wal_; }
  // As of the last accepted commit.
  const pages::Checksums& checksums() const { return checksums_; }
  // Whether the database file has all of that by itself.
  bool is_checkpointed() const;
  // How many frames of the WAL belong to accepted commits, and where they end.
  std::size_t accepted_frames() const { return frames_.size(); }
  std::uint64_t accepted_end() const { return layout_.offset_of(frames_.size()); }

  // Must be called when SQLite rebuilds the WAL index. After a commit, that is not safe: it drops
  // commits with wrong checksums, and may repeat an index by which a connection trusts its cache.
  Result<void> check_recovery() const;

  // For a checkpoint.
  Result<void> write_database(std::uint64_t at, std::string_view bytes);
  Result<void> resize_database(std::uint64_t size);

  // Checks a page of an accepted commit.
  Result<std::string> read_wal(std::uint64_t at, std::size_t size) const;
  // Must be called whenever SQLite takes its write lock. A helper may continue where a commit was
  // not published, because its own commit is checked by its digest.
  void begin_writer(bool is_helper) {
    writer_ = {.is_helper = is_helper, .frames = AppendedFrames(layout_)};
  }
  // Returns the commit that this write completes, if any. accept() or refuse() must follow.
  Result<std::optional<HeldCommit>> write_wal(std::uint64_t at, std::string_view bytes);
  Result<void> resize_wal(std::uint64_t size);

  // Returns a page of a held commit, as all nodes have it.
  Result<NumberedPage> read_page(const HeldCommit& commit, std::size_t place) const;
  void accept(const HeldCommit& commit);
  // Adds a repetition of the last commit's last frame, with which SQLite fills a sector.
  void accept_padding(const HeldCommit& commit) {
    frames_.insert(frames_.end(), commit.frames.begin(), commit.frames.end());
  }
  // Spoils its last frame. Otherwise, a recovery would bring it back.
  Result<void> refuse(const HeldCommit& commit) { return spoil(commit.frames.back()); }
  // Of the last accepted commit.
  std::vector<PageNumber> last_pages() const;

 private:
  // What the last accepted commit has replaced.
  struct Former {
    std::size_t frames = 0;
    PageNumber page_count = 0;
    std::vector<std::pair<PageNumber, std::uint64_t>> checksums = {};
  };
  // The connection that has SQLite's write lock.
  struct Appender {
    bool is_helper = false;
    bool has_committed = false;
    AppendedFrames frames;
  };

  Result<void> check_wal_write(const format::WalWrite& write);
  Result<void> check_only_checksums_change(const format::WalWrite& write) const;
  Result<void> restart_wal();
  Result<void> take_back_last_commit();
  Result<void> spoil(const WalPage& frame);
  Result<PageNumber> page_count_after(const std::vector<WalPage>& frames) const;
  HeldCommit held_commit_of(std::vector<WalPage> frames, PageNumber page_count) const;

  CheckedFile database_;
  CacheFile wal_;
  const format::WalLayout layout_;
  pages::Checksums checksums_;
  bool has_had_commit_ = false;
  // Those of the accepted commits in the WAL.
  std::vector<WalPage> frames_;
  std::optional<Former> former_;
  // The pages that these commits have changed, and the checksums of all their frames.
  std::unordered_set<PageNumber> logged_pages_;
  std::unordered_set<std::uint64_t> logged_checksums_;
  Appender writer_;
};

}  // namespace quorate::mount
