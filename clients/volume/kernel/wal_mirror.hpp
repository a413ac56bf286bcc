// Copies to the tree the header and the commits of a WAL that bypasses FUSE. Published frames stay
// until the WAL restarts, and a restart follows a checkpoint, whose writes wait for this copy.
//
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "clients/volume/kernel/sqlite_commits.hpp"
#include "clients/volume/kernel/wal_sight.hpp"

namespace quorate::volume {

class WalMirror {
 public:
  // Both references must outlive it.
  WalMirror(VolumeTree& tree, SqliteCommits& sqlite, InodeId inode, format::WalReader wal)
      : tree_(tree), sqlite_(sqlite), inode_(inode), read_wal_(std::move(wal)) {}

  // Without an index that counts, each copy compares all commits.
  void set_index(format::WalReader index) { read_index_ = std::move(index); }
  // The next copy includes the tail. See WalSight.
  void want_tail() { wants_tail_ = true; }
  // Both the WAL and the tree's file have got the same change.
  void note_direct_change() { compares_ = true; }

  // Notes how far the commits reach now. Returns whether that has changed since the last look.
  OrErrno<bool> look();
  bool has_news() const { return has_news_; }
  // Copies up to the last look. With `withholds`, no recovery finds the new commits yet. Returns
  // the write that completes the copy, if there is one.
  OrErrno<std::optional<SmallWrite>> copy(bool withholds);

 private:
  OrErrno<void> copy_published(const format::WalLayout& layout);
  OrErrno<void> copy_tail(const format::WalLayout& layout);
  OrErrno<void> begin_generation();
  OrErrno<bool> copy_some_frames(const format::WalLayout& layout);
  // Returns nullopt if the WAL has restarted since the last look.
  OrErrno<std::optional<std::string>> read_frames(std::uint64_t at, std::size_t size) const;
  OrErrno<void> store_frames(const format::WalLayout& layout, std::uint64_t at,
                             std::string_view bytes);
  OrErrno<void> store(std::uint64_t at, std::string_view bytes, const WriteHints& hints = {});
  OrErrno<void> copy_unknown_format();

  VolumeTree& tree_;
  SqliteCommits& sqlite_;
  const InodeId inode_;
  const format::WalReader read_wal_;
  format::WalReader read_index_;

  WalSight seen_;
  bool wants_tail_ = false;
  bool has_news_ = false;

  // What the tree has.
  std::string header_;
  std::uint64_t frames_ = 0;
  std::string last_frame_;
  bool has_blanks_ = false;
  // It may have further frames already, which must not be withheld again.
  bool compares_ = false;

  // These two are of the copy that is under way.
  bool withholds_ = false;
  std::optional<SmallWrite> completion_;
};

}  // namespace quorate::volume
