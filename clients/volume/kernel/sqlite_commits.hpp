// Writes to the tree's open files, and tells which writes may be a commit of SQLite. SQLite need
// not call fsync, so these must wait by themselves. A wrong yes costs only a round trip.
//
// Threads: any.
#pragma once

#include <map>
#include <memory>
#include <mutex>

#include "clients/volume/kernel/wal_file.hpp"
#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

class SqliteCommits {
  struct WatchedFile;

 public:
  // One opening of a file.
  struct Use {
    // Null if it only reads.
    WatchedFile* file = nullptr;
    std::uint64_t number = 0;
    // SQLite writes only to files that it has opened like that.
    bool reads_and_writes = false;
  };

  struct Written {
    std::size_t bytes = 0;
    bool may_commit = false;
  };

  explicit SqliteCommits(VolumeTree& tree) : tree_(tree) {}

  Use open(InodeId inode, int flags);
  void close(const Use& use);
  OrErrno<Written> write(const Use& use, std::uint64_t offset, std::string_view bytes);
  // Must follow any other change of the file's bytes or size.
  void note_change(InodeId inode);
  // Whether it is open for reading and writing.
  bool is_in_use(InodeId inode);

 private:
  std::shared_ptr<WatchedFile> find(InodeId inode);
  // Returns null unless the file is replicated and in use.
  std::shared_ptr<WatchedFile> find_in_use(InodeId directory, std::string_view name);
  // These three require the file's mutex.
  OrErrno<std::string> header_of(WatchedFile& file);
  OrErrno<std::size_t> store(WatchedFile& file, std::string_view header, const WalWrite& write);
  OrErrno<bool> may_commit_wal(const Use& use, const FileName& name, const WalFile& wal,
                               const WalWrite& write);
  bool may_commit_database(InodeId inode, const FileName& name, std::string_view header);

  VolumeTree& tree_;
  // Guards the following, and is never held during a call of the tree.
  std::mutex mutex_;
  std::map<InodeId, std::shared_ptr<WatchedFile>> files_;
  std::uint64_t last_use_ = 0;
};

}  // namespace quorate::volume
