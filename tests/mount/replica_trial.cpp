#include "tests/mount/replica_trial.hpp"

#include <SQLiteCpp/Database.h>

#include "base/util/error_reason.hpp"
#include "engines/sqlite/pages/files/page_file.hpp"

namespace quorate::mount {
namespace {

ReplicaTrial& running_trial() {
  return *static_cast<ReplicaTrial*>(sqlite3_vfs_find("trial")->pAppData);
}

std::string_view bytes_at(const void* data, int size) {
  return {static_cast<const char*>(data), static_cast<std::size_t>(size)};
}

}  // namespace

ReplicaTrial::ReplicaTrial(std::mt19937& random, std::uint32_t page_bytes, int auto_vacuum)
    : random_(random) {
  SQLite::Database(path().string(), SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE)
      .exec("PRAGMA synchronous = OFF; PRAGMA page_size = " + std::to_string(page_bytes) +
            "; PRAGMA auto_vacuum = " + std::to_string(auto_vacuum) +
            "; CREATE TABLE t (n, b); PRAGMA journal_mode = WAL");
  CheckedFile file = CheckedFile::open(path(), page_bytes).value();
  for (PageNumber page = 1; page <= file.checksums().pages(); ++page) {
    std::string& bytes = cluster_[page];
    file.file().read(std::uint64_t{page - 1} * page_bytes, page_bytes, bytes).value();
    pages::make_common({}, page, bytes);
    file.write(page, bytes).value();
  }
  replica_.emplace(std::move(file),
                   CacheFile::open(with_suffix(path(), "-wal"), Disk::Access::start_over).value());
  vfs_.zName = "trial";
  vfs_.pAppData = this;
  vfs_.xOpen = open;
  sqlite3_vfs_register(&vfs_, 1);
}

ReplicaTrial::~ReplicaTrial() {
  sqlite3_vfs_unregister(&vfs_);
  sqlite3_vfs_register(system_, 1);
}

int ReplicaTrial::open(sqlite3_vfs*, const char* name, sqlite3_file* file, int flags,
                       int* granted) {
  ReplicaTrial& trial = running_trial();
  const int code = trial.system_->xOpen(trial.system_, name, file, flags, granted);
  if (code != SQLITE_OK || (flags & (SQLITE_OPEN_MAIN_DB | SQLITE_OPEN_WAL)) == 0) return code;
  const bool is_wal = (flags & SQLITE_OPEN_WAL) != 0;
  sqlite3_io_methods methods = *file->pMethods;
  methods.xSync = [](sqlite3_file*, int) { return SQLITE_OK; };
  if (is_wal) {
    methods.xWrite = [](sqlite3_file*, const void* data, int size, sqlite3_int64 at) {
      return running_trial().write_wal(at, bytes_at(data, size));
    };
    methods.xTruncate = [](sqlite3_file*, sqlite3_int64 size) {
      return running_trial().result_of(running_trial().replica_->resize_wal(size));
    };
  } else {
    trial.system_methods_ = file->pMethods;
    methods.xWrite = [](sqlite3_file*, const void* data, int size, sqlite3_int64 at) {
      ReplicaTrial& self = running_trial();
      return self.result_of(self.replica_->write_database(at, bytes_at(data, size)));
    };
    methods.xTruncate = [](sqlite3_file*, sqlite3_int64 size) {
      return running_trial().result_of(running_trial().replica_->resize_database(size));
    };
    methods.xLock = [](sqlite3_file* locked, int level) {
      return level > SQLITE_LOCK_SHARED ? SQLITE_BUSY
                                        : running_trial().system_methods_->xLock(locked, level);
    };
    methods.xShmLock = [](sqlite3_file* locked, int first, int count, int kind) {
      ReplicaTrial& self = running_trial();
      const int taken = self.system_methods_->xShmLock(locked, first, count, kind);
      if (taken == SQLITE_OK && first == 0 && (kind & SQLITE_SHM_LOCK) != 0) {
        self.replica_->begin_writer(self.is_helping_);
        self.is_writer_refused_ = false;
      }
      return taken;
    };
  }
  sqlite3_io_methods& kept = is_wal ? trial.wal_methods_ : trial.database_methods_;
  kept = methods;
  file->pMethods = &kept;
  return code;
}

int ReplicaTrial::result_of(const Result<void>& done) {
  if (done) return SQLITE_OK;
  if (done.error().reason == ErrorReason::pages_stale && has_unpublished_commit) {
    ++stale_writers;
  } else if (violation.empty()) {
    violation = done.error().message;
  }
  return SQLITE_IOERR;
}

int ReplicaTrial::write_wal(std::uint64_t at, std::string_view bytes) {
  if (is_writer_refused_) return SQLITE_IOERR;
  const Result<std::optional<HeldCommit>> held = replica_->write_wal(at, bytes);
  is_writer_refused_ = !held || (*held && !decide(**held));
  if (!held) return result_of(fail(held));
  return is_writer_refused_ ? SQLITE_IOERR : SQLITE_OK;
}

// Returns whether SQLite may publish the commit.
bool ReplicaTrial::decide(const HeldCommit& commit) {
  if (is_helping_) {
    if (commit.digest_after != cluster_digest()) violation = "the helper has written other pages";
    replica_->accept(commit);
    return true;
  }
  if (commit.digest_before != cluster_digest() || random_() % 10 == 0) {
    ++refusals;
    if (!keeps_refused_frames) replica_->refuse(commit).value();
    return false;
  }
  for (std::size_t place = 0; place < commit.pages.size(); ++place) {
    NumberedPage page = replica_->read_page(commit, place).value();
    cluster_[page.number] = std::move(page.bytes);
  }
  cluster_.erase(cluster_.upper_bound(commit.page_count), cluster_.end());
  if (commit.digest_after != cluster_digest()) violation = "a commit lacks pages";
  replica_->accept(commit);
  ++commits;
  has_unpublished_commit = random_() % 10 == 0;
  unpublished += has_unpublished_commit ? 1 : 0;
  return !has_unpublished_commit;
}

std::uint64_t ReplicaTrial::cluster_digest() const {
  std::uint64_t digest = 0;
  for (const auto& [page, bytes] : cluster_) digest += pages::checksum_of(page, bytes);
  return digest;
}

void ReplicaTrial::apply_cluster() {
  is_helping_ = true;
  pages::PageFile file(path(), pages::PageFile::Access::write);
  file.begin_writing();
  std::string first;
  file.read(1, first);
  const auto count = static_cast<PageNumber>(cluster_.size());
  for (PageNumber page = 2; page <= count; ++page) file.write(page, cluster_.at(page));
  file.write_first_page(cluster_.at(1), count < pages::layout_of(first, 0).pages
                                            ? std::optional(count)
                                            : std::nullopt);
  file.commit();
  is_helping_ = has_unpublished_commit = false;
}

bool ReplicaTrial::is_level() const {
  pages::PageFile file(path(), pages::PageFile::Access::read);
  std::string first;
  file.read(1, first);
  const std::uint64_t seen = file.compute_checksums(pages::layout_of(first, 0)).digest();
  return seen == cluster_digest() && seen == replica_->checksums().digest();
}

}  // namespace quorate::mount
