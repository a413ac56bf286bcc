// Writes to the tree's open files, and tells which writes may be a commit of SQLite. SQLite need
// not call fsync, so these must wait by themselves. A wrong yes costs only a round trip.
//
// Threads: any.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "base/util/checked_mutex.hpp"
#include "clients/volume/kernel/page_versions.hpp"
#include "clients/volume/kernel/watched_file.hpp"
#include "clients/volume/tree/volume_tree.hpp"
#include "engines/sqlite/format/wal_file.hpp"

namespace quorate::volume {

// See rollback_journal.hpp.
enum class JournalStage : std::uint8_t { none, begun, live };

class SqliteCommits {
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

  Use open(InodeId inode, int flags) EXCLUDES(mutex_);
  void close(const Use& use) EXCLUDES(mutex_);
  OrErrno<Written> write(const Use& use, std::uint64_t offset, std::string_view bytes);
  // Must follow any other change of the file's bytes or size.
  void note_change(InodeId inode);
  // These two are for a WAL that is written to the tree directly.
  void note_new_header(InodeId wal);
  WriteHints hints_for_frames(InodeId wal, const format::WalLayout& layout,
                              const format::WalWrite& write);
  // Whether it is open for reading and writing.
  bool is_in_use(InodeId inode);
  std::vector<InodeId> files_in_use() EXCLUDES(mutex_);
  // Returns `none` unless it is a journal that SQLite is writing, or a database whose transaction
  // will commit by such a journal. An fsync of those only orders writes, and the cluster gets all
  // in their order anyway.
  JournalStage stage_of(InodeId inode);
  // Whether it is a begun journal beside a database that is in use. It may be a copy.
  bool is_unfinished_journal(InodeId inode);
  // That holds for a journal, and for a database that shrinks without one. Ask before the change.
  bool may_commit_by_truncation(InodeId inode);

 private:
  struct OpenFile {
    std::shared_ptr<WatchedFile> watched;
    std::size_t uses = 0;
  };

  std::shared_ptr<WatchedFile> find(InodeId inode) EXCLUDES(mutex_);
  // Returns null unless the file is replicated and in use.
  std::shared_ptr<WatchedFile> find_in_use(InodeId directory, std::string_view name);
  // Takes a database or its rollback journal. Returns the journal if both are in use.
  std::shared_ptr<WatchedFile> find_journal(InodeId inode);
  // Returns an empty string unless find_in_use() finds it. The caller holds no file's mutex.
  std::string header_in_use(InodeId directory, std::string_view name);
  // Returns 0 unless the WAL lies beside a database that is in use.
  InodeId database_beside(InodeId wal);
  OrErrno<std::string> header_of(WatchedFile& file) REQUIRES(file.mutex);
  OrErrno<std::size_t> store(WatchedFile& file, std::string_view header,
                             const format::WalWrite& write) REQUIRES(file.mutex);
  bool ends_all_frames(const WatchedFile& file, const format::WalFile& wal,
                       const format::WalWrite& write) REQUIRES(file.mutex);
  OrErrno<bool> may_commit_wal(WatchedFile& file, const Use& use, const format::WalFile& wal,
                               const format::WalWrite& write) REQUIRES(file.mutex);
  bool may_commit_database(InodeId inode, const FileName& name, std::string_view header);

  VolumeTree& tree_;
  PageVersions versions_;
  // Never held during a call of the tree.
  Mutex mutex_;
  std::map<InodeId, OpenFile> files_ GUARDED_BY(mutex_);
  std::uint64_t last_use_ GUARDED_BY(mutex_) = 0;
};

}  // namespace quorate::volume
