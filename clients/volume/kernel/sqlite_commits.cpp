#include "clients/volume/kernel/sqlite_commits.hpp"

#include <fcntl.h>

#include <tuple>

#include "clients/volume/kernel/super_journals.hpp"
#include "engines/sqlite/format/rollback_journal.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// SQLite takes such a database for corrupt, so no commit ends like that. A copy in progress does.
bool lacks_last_page(std::string_view header, std::uint64_t file_bytes) {
  if (header.size() < format::kHeaderBytes || !format::has_current_page_count(header)) return false;
  const pages::PageLayout layout = pages::layout_of(header, 0);
  return file_bytes + layout.page_bytes <= layout.file_bytes();
}

// A transaction over several databases commits by deleting its super-journal, which may lie outside
// this volume: https://sqlite.org/atomiccommit.html
// Each of its journals ends with that file's name and the magic.
bool may_name_super_journal(VolumeTree& tree, InodeId journal) {
  const OrErrno<struct stat> status = tree.status(journal);
  if (!status) return true;
  const std::uint64_t at =
      static_cast<std::uint64_t>(status->st_size) - format::kRollbackMagic.size();
  const OrErrno<std::string> last_bytes = tree.read(journal, at, format::kRollbackMagic.size());
  return !last_bytes || *last_bytes == format::kRollbackMagic;
}

}  // namespace

SqliteCommits::Use SqliteCommits::open(InodeId inode, int flags) {
  if ((flags & O_ACCMODE) == O_RDONLY) return {};
  const bool reads = (flags & O_ACCMODE) == O_RDWR;
  const MutexLock lock(mutex_);
  OpenFile& file = files_[inode];
  if (file.uses++ == 0) file.watched = std::make_shared<WatchedFile>(inode);
  if (reads) ++file.watched->reading_uses;
  return {.file = file.watched.get(), .number = ++last_use_, .reads_and_writes = reads};
}

void SqliteCommits::close(const Use& use) {
  if (use.file == nullptr) return;
  const InodeId inode = use.file->inode;
  const MutexLock lock(mutex_);
  if (use.reads_and_writes) --use.file->reading_uses;
  if (--files_.at(inode).uses > 0) return;
  files_.erase(inode);
  versions_.forget(inode);
}

OrErrno<SqliteCommits::Written> SqliteCommits::write(const Use& use, std::uint64_t offset,
                                                     std::string_view bytes) {
  if (use.file == nullptr) return std::unexpected(EBADF);
  WatchedFile& file = *use.file;
  if (bytes.ends_with(format::kRollbackMagic) && find_journal(file.inode).get() == &file) {
    if (auto marked = mark_journal(tree_, file.inode, offset, bytes, files_in_use()); !marked)
      return std::unexpected(marked.error());
  }
  MutexLock lock(file.mutex);
  const OrErrno<std::string> former = header_of(file);
  if (!former) return std::unexpected(former.error());
  const OrErrno<std::size_t> size = store(file, *former, {.at = offset, .bytes = bytes});
  if (!size) return std::unexpected(size.error());
  const OrErrno<std::string> header = header_of(file);
  if (!header) return std::unexpected(header.error());

  // A hard link can give a WAL or a journal any name, so their first bytes count too.
  const FileName name = tree_.name_of(file.inode).value_or(FileName{});
  const format::WalWrite stored{.at = offset, .bytes = bytes.substr(0, *size)};
  Written written{.bytes = *size};
  if (const auto wal =
          format::WalFile::parse(*header, std::bind_front(&VolumeTree::read, &tree_, file.inode))) {
    const OrErrno<bool> may_commit = may_commit_wal(file, use, *wal, stored);
    if (!may_commit) return std::unexpected(may_commit.error());
    written.may_commit = *may_commit && obeys(VolumeRule::wait_at_commit_frame);
  } else if (name.name.ends_with(format::kWalSuffix)) {
    file.commit_frames.note_without_header(stored.range());
    written.may_commit = obeys(VolumeRule::wait_at_unknown_wal);
  } else if (offset < format::kRollbackHeaderBytes &&
             (name.name.ends_with(format::kRollbackSuffix) || format::is_live_journal(*former))) {
    if (format::is_begun_journal(*header) && !format::is_live_journal(*header))
      file.has_begun_journal = true;
    written.may_commit =
        !format::continues_journal(*former, *header) && obeys(VolumeRule::wait_at_journal_header);
  } else if (use.reads_and_writes && header->starts_with(format::kDatabaseMagic)) {
    lock.unlock();
    written.may_commit =
        may_commit_database(file.inode, name, *header) && obeys(VolumeRule::wait_at_bare_database);
  }
  return written;
}

void SqliteCommits::note_change(InodeId inode) {
  const std::shared_ptr<WatchedFile> file = find(inode);
  if (!file) return;
  const MutexLock lock(file->mutex);
  file->header.reset();
}

void SqliteCommits::note_new_header(InodeId wal) {
  versions_.forget(wal);
  const std::shared_ptr<WatchedFile> file = find(wal);
  if (!file) return;
  const MutexLock lock(file->mutex);
  file->header.reset();
  file->commit_frames = {};
  file->blank_commits = {};
}

WriteHints SqliteCommits::hints_for_frames(InodeId wal, const format::WalLayout& layout,
                                           const format::WalWrite& write) {
  if (!versions_.follows(wal)) {
    if (const InodeId database = database_beside(wal)) versions_.follow(wal, layout, database);
  }
  return versions_.hints_for(wal, write);
}

std::shared_ptr<WatchedFile> SqliteCommits::find(InodeId inode) {
  const MutexLock lock(mutex_);
  const auto found = files_.find(inode);
  return found == files_.end() ? nullptr : found->second.watched;
}

std::shared_ptr<WatchedFile> SqliteCommits::find_in_use(InodeId directory, std::string_view name) {
  const OrErrno<struct stat> status = tree_.find(directory, name);
  if (!status || tree_.is_local(status->st_ino) || !is_in_use(status->st_ino)) return nullptr;
  return find(status->st_ino);
}

bool SqliteCommits::is_in_use(InodeId inode) {
  const std::shared_ptr<WatchedFile> file = find(inode);
  return file && file->reading_uses > 0;
}

std::vector<InodeId> SqliteCommits::files_in_use() {
  std::vector<InodeId> found;
  const MutexLock lock(mutex_);
  for (const auto& [inode, file] : files_) {
    if (file.watched->reading_uses > 0) found.push_back(inode);
  }
  return found;
}

JournalStage SqliteCommits::stage_of(InodeId inode) {
  const std::shared_ptr<WatchedFile> journal = find_journal(inode);
  if (!journal) return JournalStage::none;
  const MutexLock lock(journal->mutex);
  const std::string header = header_of(*journal).value_or("");
  if (!journal->has_begun_journal || !format::is_begun_journal(header)) return JournalStage::none;
  if (journal->inode == inode)
    return format::is_live_journal(header) ? JournalStage::live : JournalStage::begun;
  if (!format::is_live_journal(header) || (may_name_super_journal(tree_, journal->inode) &&
                                           obeys(VolumeRule::wait_before_super_journal)))
    return JournalStage::none;
  return JournalStage::live;
}

bool SqliteCommits::is_unfinished_journal(InodeId inode) {
  const std::shared_ptr<WatchedFile> journal = find_journal(inode);
  if (!journal || journal->inode != inode) return false;
  const MutexLock lock(journal->mutex);
  return format::is_begun_journal(header_of(*journal).value_or(""));
}

bool SqliteCommits::may_commit_by_truncation(InodeId inode) {
  const std::shared_ptr<WatchedFile> file = find(inode);
  if (!file || file->reading_uses == 0) return false;
  if (tree_.name_of(inode).value_or(FileName{}).name.ends_with(format::kRollbackSuffix))
    return true;
  const MutexLock lock(file->mutex);
  const OrErrno<std::string> header = header_of(*file);
  return !header || format::is_live_journal(*header) || header->starts_with(format::kDatabaseMagic);
}

std::shared_ptr<WatchedFile> SqliteCommits::find_journal(InodeId inode) {
  const std::optional<FileName> file = tree_.name_of(inode);
  if (!file) return nullptr;
  std::string database = file->name;
  if (database.ends_with(format::kRollbackSuffix))
    database.resize(database.size() - format::kRollbackSuffix.size());
  if (!find_in_use(file->directory, database)) return nullptr;
  return find_in_use(file->directory, database + std::string(format::kRollbackSuffix));
}

std::string SqliteCommits::header_in_use(InodeId directory, std::string_view name) {
  const std::shared_ptr<WatchedFile> file = find_in_use(directory, name);
  if (!file) return {};
  const MutexLock lock(file->mutex);
  return header_of(*file).value_or("");
}

InodeId SqliteCommits::database_beside(InodeId wal) {
  const FileName name = tree_.name_of(wal).value_or(FileName{});
  const auto database = find_in_use(name.directory, format::database_of_wal(name.name));
  return database ? database->inode : 0;
}

OrErrno<std::string> SqliteCommits::header_of(WatchedFile& file) {
  if (file.header) return *file.header;
  OrErrno<std::string> header = tree_.read(file.inode, 0, format::kHeaderBytes);
  if (header) file.header = *header;
  return header;
}

OrErrno<std::size_t> SqliteCommits::store(WatchedFile& file, std::string_view header,
                                          const format::WalWrite& write) {
  if (write.at < format::kHeaderBytes || header.size() < format::kHeaderBytes) file.header.reset();
  const auto wal =
      format::WalFile::parse(header, std::bind_front(&VolumeTree::read, &tree_, file.inode));
  if (write.at < format::kWalHeaderBytes) versions_.forget(file.inode);
  const WriteHints hints = wal && write.at >= format::kWalHeaderBytes
                               ? hints_for_frames(file.inode, wal->layout(), write)
                               : versions_.hints_for(file.inode, write);
  if (!wal) {
    file.blank_commits = {};
    return tree_.write(file.inode, write.at, write.bytes, {}, hints);
  }
  const std::uint64_t recorded = tree_.wal_commit_end(file.inode);
  const std::uint64_t end = file.blank_commits.before_write(*wal, write, recorded);
  if (wal->error() != 0) return std::unexpected(wal->error());
  // A write to frames may succeed in part, so the record goes first. At a restart, it must not:
  // a recovery would put the frames before the blank one over the database's newer pages.
  if (end != recorded && write.range().end > format::kWalHeaderBytes) {
    if (auto lowered = tree_.write(file.inode, 0, {}, end); !lowered) return lowered;
  }
  const bool is_restart = ends_all_frames(file, *wal, write);
  const OrErrno<std::size_t> size = tree_.write(file.inode, write.at, write.bytes, end, hints);
  // The nodes then never store the old frames as blocks. If this fails, they merely do.
  if (is_restart && size == write.bytes.size())
    std::ignore = tree_.allocate(file.inode, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                                 kBlockBytes, kMaxFileBytes);
  return size;
}

// A header with new salts makes all frames invalid, unless some were written ahead of it.
bool SqliteCommits::ends_all_frames(const WatchedFile& file, const format::WalFile& wal,
                                    const format::WalWrite& write) {
  if (write.at != 0 || write.bytes.size() > kBlockBytes || !file.commit_frames.is_at_rest() ||
      file.reading_uses == 0 || !format::layout_of_wal(write.bytes))
    return false;
  const std::string first = wal.frame(0);
  return wal.is_valid(wal.header_before(0), first) && !format::has_salts_of(write.bytes, first) &&
         database_beside(file.inode) != 0;
}

OrErrno<bool> SqliteCommits::may_commit_wal(WatchedFile& file, const Use& use,
                                            const format::WalFile& wal,
                                            const format::WalWrite& write) {
  const bool may_commit = file.commit_frames.may_commit(wal, write.range());
  const std::uint64_t recorded = tree_.wal_commit_end(file.inode);
  const std::uint64_t end = file.blank_commits.after_write(wal, write, use.number, recorded);
  if (wal.error() != 0) return std::unexpected(wal.error());
  if (end == recorded) return may_commit;
  // A copy of a WAL may be torn, and must keep its bytes.
  if (!use.reads_and_writes || database_beside(file.inode) == 0) {
    file.blank_commits = {};
    return may_commit;
  }
  if (auto raised = tree_.write(file.inode, 0, {}, end); !raised)
    return std::unexpected(raised.error());
  return true;
}

bool SqliteCommits::may_commit_database(InodeId inode, const FileName& name,
                                        std::string_view header) {
  // A checkpoint only copies what is committed.
  if (header.size() == format::kHeaderBytes &&
      format::field_at(header, format::kJournalModeField, 2) == format::kWriteAheadLog &&
      find_in_use(name.directory, name.name + std::string(format::kWalSuffix)))
    return false;
  // A recovery would undo the write. A journal that an earlier mode has left lacks the magic.
  if (format::is_live_journal(
          header_in_use(name.directory, name.name + std::string(format::kRollbackSuffix))))
    return false;
  const OrErrno<struct stat> status = tree_.status(inode);
  return !status || !lacks_last_page(header, static_cast<std::uint64_t>(status->st_size));
}

}  // namespace quorate::volume
