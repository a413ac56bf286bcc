// Copies to the tree what SQLite has committed to a WAL that bypasses FUSE.
//
// The WAL index says how many frames are published. Those never change until the WAL restarts, and
// a restart follows a checkpoint, whose writes wait for this copy. Checksums play no part: they may
// be blank, or be those of pages that were encrypted afterwards.
//
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "clients/volume/kernel/sqlite_commits.hpp"

namespace quorate::volume {

class WalMirror {
 public:
  // Both references must outlive it.
  WalMirror(VolumeTree& tree, SqliteCommits& sqlite, InodeId inode, format::WalReader wal)
      : tree_(tree), sqlite_(sqlite), inode_(inode), read_wal_(std::move(wal)) {}

  // Without an index that it understands, each copy compares the whole file.
  void set_index(format::WalReader index);

  // Notes what is published now. Returns whether that has changed since the last look.
  bool look();
  bool has_news() const { return has_news_; }
  // Copies up to the last look. With `withholds`, no recovery finds the new commits yet. Returns
  // the write that completes the copy, if there is one.
  OrErrno<std::optional<SmallWrite>> copy(bool withholds);
  // Makes the tree's file equal to the WAL, also beyond its commits.
  OrErrno<void> copy_whole();

 private:
  OrErrno<void> begin_generation();
  OrErrno<bool> copy_some_frames(const format::WalLayout& layout);
  OrErrno<void> store_frames(const format::WalLayout& layout, std::uint64_t at,
                             std::string_view bytes);
  OrErrno<void> store(std::uint64_t at, std::string_view bytes, const WriteHints& hints = {});
  OrErrno<bool> copy_differences(const std::string& header);

  VolumeTree& tree_;
  SqliteCommits& sqlite_;
  const InodeId inode_;
  const format::WalReader read_wal_;
  format::WalReader read_index_;

  // As of the last look. `published_` is nullopt if the index does not tell.
  std::string index_header_;
  std::string published_header_;
  std::optional<std::uint64_t> published_;
  bool has_news_ = false;

  // What the tree has.
  std::string header_;
  std::uint64_t frames_ = 0;
  std::string last_frame_;
  bool has_blanks_ = false;
  // It may have further frames already.
  bool compares_ = false;

  // These two are of the copy that is under way.
  bool withholds_ = false;
  std::optional<SmallWrite> completion_;
};

}  // namespace quorate::volume
