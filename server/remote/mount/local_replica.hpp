// A database file and its WAL, as an application's SQLite writes them. It finds each commit in the
// writes to the WAL, and knows which pages SQLite sees once the accepted commits are published.
//
// A wrong belief about that would corrupt every node, so it fails closed. A commit must directly
// follow the last accepted one, and the database file takes only pages of accepted commits.
//
// Threads: one at a time, except for read_page(). Errors: disk_full and io_error of the cache;
// not_permitted, for a write that SQLite would not make; pages_stale, if the last accepted commit
// turns out not to be published; corrupt, if the files cannot be followed any more.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "core/pages/page_list.hpp"
#include "server/remote/mount/checked_file.hpp"
#include "server/remote/mount/wal_frames.hpp"

namespace quorate::mount {

// A transaction whose last write has arrived, and that SQLite has not published yet.
struct HeldCommit {
  // Those that exist after it, with each page by which the database grows.
  std::vector<WalPage> pages;
  PageNumber page_count = 0;
  std::uint64_t digest_before = 0;
  std::uint64_t digest_after = 0;
  WalChain end;
  // The checksums of its frames beyond the page count, which a checkpoint may copy all the same.
  std::vector<std::uint64_t> cut_off = {};
};

std::unexpected<Error> not_by_sqlite();

class LocalReplica {
 public:
  // The file must have the pages of one entry, and the WAL must be empty.
  LocalReplica(CheckedFile database, CacheFile wal)
      : database_(std::move(database)), wal_(std::move(wal)), checksums_(database_.checksums()) {}

  const CheckedFile& database() const { return database_; }
  const CacheFile& wal() const { return wal_; }
  // As of the last accepted commit.
  const Checksums& checksums() const { return checksums_; }
  // Whether the database file has all of that by itself.
  bool is_checkpointed() const;

  // For a checkpoint.
  Result<void> write_database(std::uint64_t at, std::string_view bytes);
  Result<void> resize_database(std::uint64_t size);

  // Must be called whenever SQLite takes its write lock.
  void begin_writer() { written_end_ = 0; }
  // Returns the commit that this write completes, if any. accept() or refuse() must follow.
  Result<std::optional<HeldCommit>> write_wal(std::uint64_t at, std::string_view bytes);
  Result<void> resize_wal(std::uint64_t size);

  // Returns a page of a held commit, as all nodes have it.
  Result<NumberedPage> read_page(const HeldCommit& commit, std::size_t place) const;
  void accept(const HeldCommit& commit);
  // Spoils its last frame. Otherwise, a recovery would bring it back.
  Result<void> refuse(const HeldCommit& commit) { return spoil_last_frame(commit.end); }
  // Of the last accepted commit.
  std::vector<PageNumber> last_pages() const;

 private:
  // What the last accepted commit has replaced.
  struct Former {
    WalChain chain;
    PageNumber page_count = 0;
    std::vector<std::pair<PageNumber, std::uint64_t>> checksums = {};
  };

  Result<void> restart_wal();
  Result<void> check_first_write(std::uint64_t at);
  Result<void> take_back_last_commit();
  Result<void> spoil_last_frame(const WalChain& end);
  HeldCommit held_commit_of(WalTransaction transaction) const;

  CheckedFile database_;
  CacheFile wal_;
  Checksums checksums_;
  // Up to the last accepted commit. Its page size is 0 while the WAL has no header.
  WalChain chain_;
  std::optional<Former> former_;
  // The accepted pages in the WAL, and the checksums of all their versions.
  std::unordered_set<PageNumber> logged_pages_;
  std::unordered_set<std::uint64_t> logged_checksums_;
  // How far the present writer has written frames; 0 before its first.
  std::uint64_t written_end_ = 0;
};

}  // namespace quorate::mount
