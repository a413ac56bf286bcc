#include "engines/sqlite/pages/draft/draft_vfs.hpp"

#include <algorithm>
#include <cstring>

#include "engines/sqlite/base/paced_file.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate::pages {
namespace {

constexpr std::size_t kJournalMemoryBytes = 16UL * 1024 * 1024;
constexpr int kSectorBytes = 512;

}  // namespace

struct DraftVfs::File {
  sqlite3_file base;
  DraftVfs* owner;
  bool is_journal;
};

DraftVfs::DraftVfs(Draft& draft, const std::filesystem::path& database)
    : draft_(draft),
      journal_(database, kJournalMemoryBytes, draft.copy().footprint().kept_bytes),
      system_(sqlite3_vfs_find(nullptr)),
      name_("draft-" + std::to_string(reinterpret_cast<std::uintptr_t>(this))),
      vfs_(*system_) {
  vfs_.zName = name_.c_str();
  vfs_.pAppData = this;
  vfs_.szOsFile = std::max<int>(system_->szOsFile, sizeof(File));
  vfs_.xOpen = open;
  // The draft has the name of the copy, whose write-ahead log is none of its business.
  vfs_.xAccess = [](sqlite3_vfs*, const char*, int, int* exists) {
    *exists = 0;
    return SQLITE_OK;
  };
  vfs_.xDelete = [](sqlite3_vfs*, const char*, int) { return SQLITE_OK; };
  sqlite3_vfs_register(&vfs_, 0);
}

DraftVfs::~DraftVfs() {
  sqlite3_vfs_unregister(&vfs_);
}

int DraftVfs::open(sqlite3_vfs* vfs, const char* name, sqlite3_file* file, int flags,
                   int* granted) {
  auto* const self = static_cast<DraftVfs*>(vfs->pAppData);
  if (name == nullptr) {
    const int code = self->system_->xOpen(self->system_, name, file, flags, granted);
    // VACUUM builds its copy in a temporary database.
    if (code == SQLITE_OK && (flags & SQLITE_OPEN_TEMP_DB) != 0)
      sync_in_steps<SpillFile::kSyncBytes>(file);
    return code;
  }
  const bool is_journal = (flags & SQLITE_OPEN_MAIN_JOURNAL) != 0;
  if (!is_journal && (flags & SQLITE_OPEN_MAIN_DB) == 0) return SQLITE_CANTOPEN;
  *reinterpret_cast<File*>(file) = {.base = {&methods()}, .owner = self, .is_journal = is_journal};
  if (is_journal) self->journal_.clear();
  if (granted != nullptr) *granted = flags;
  return SQLITE_OK;
}

// No exception may pass through SQLite.
template <typename Work>
int DraftVfs::attempt(sqlite3_file* file, Work work) {
  const File& opened = *reinterpret_cast<File*>(file);
  DraftVfs& self = *opened.owner;
  // Reading the copy is not the request's work, and must not fail when the request is over.
  const RequestGuard::Scope uncounted;
  // SQLite does not look at the guard while it copies pages, and the node would seem to hang.
  if (self.guard_ != nullptr && self.guard_->has_request()) self.guard_->is_over_throttled();
  self.draft_.count_step();
  const Result<int> code = guarded([&]() -> Result<int> { return work(self, opened.is_journal); });
  if (code) return *code;
  if (!self.failure_) self.failure_ = code.error();
  return SQLITE_IOERR;
}

int DraftVfs::read_database(char* out, std::size_t size, std::uint64_t at) {
  const std::uint32_t page_bytes = draft_.layout().page_bytes;
  const auto page = static_cast<PageNumber>(at / page_bytes + 1);
  draft_.read(page, bytes_);
  if (page == 1) format::set_field(bytes_, format::kJournalModeField, 2, format::kRollbackJournal);
  // Before SQLite knows the size of a page, it may ask for more.
  const std::size_t copied = bytes_.copy(out, size, at % page_bytes);
  std::memset(out + copied, 0, size - copied);
  return SQLITE_OK;
}

int DraftVfs::read_journal(char* out, std::size_t size, std::uint64_t at) {
  const std::size_t there = std::min(size, journal_.size() - std::min(at, journal_.size()));
  std::memset(out, 0, size);
  if (there == 0) return SQLITE_IOERR_SHORT_READ;
  journal_.read(at, there, bytes_);
  bytes_.copy(out, there);
  return there == size ? SQLITE_OK : SQLITE_IOERR_SHORT_READ;
}

const sqlite3_io_methods& DraftVfs::methods() {
  const auto read = [](sqlite3_file* file, void* out, int size, sqlite3_int64 at) {
    return attempt(file, [=](DraftVfs& self, bool is_journal) {
      return is_journal ? self.read_journal(static_cast<char*>(out), size, at)
                        : self.read_database(static_cast<char*>(out), size, at);
    });
  };
  const auto write = [](sqlite3_file* file, const void* in, int size, sqlite3_int64 at) {
    return attempt(file, [=](DraftVfs& self, bool is_journal) {
      const std::string_view bytes(static_cast<const char*>(in), size);
      if (!is_journal && bytes.size() != self.draft_.layout().page_bytes) return SQLITE_IOERR_WRITE;
      is_journal ? self.journal_.write(at, bytes)
                 : self.draft_.write(static_cast<PageNumber>(at / size + 1), bytes);
      return SQLITE_OK;
    });
  };
  const auto truncate = [](sqlite3_file* file, sqlite3_int64 size) {
    return attempt(file, [=](DraftVfs& self, bool is_journal) {
      is_journal
          ? self.journal_.clear()
          : self.draft_.truncate(static_cast<PageNumber>(size / self.draft_.layout().page_bytes));
      return SQLITE_OK;
    });
  };
  const auto measure = [](sqlite3_file* file, sqlite3_int64* size) {
    return attempt(file, [=](DraftVfs& self, bool is_journal) {
      *size = is_journal ? static_cast<sqlite3_int64>(self.journal_.size())
                         : sqlite3_int64{self.draft_.pages()} * self.draft_.layout().page_bytes;
      return SQLITE_OK;
    });
  };
  const auto nothing = [](sqlite3_file*, int) { return SQLITE_OK; };
  static const sqlite3_io_methods methods{
      .iVersion = 1,
      .xClose = [](sqlite3_file*) { return SQLITE_OK; },
      .xRead = read,
      .xWrite = write,
      .xTruncate = truncate,
      .xSync = nothing,
      .xFileSize = measure,
      .xLock = nothing,
      .xUnlock = nothing,
      .xCheckReservedLock =
          [](sqlite3_file*, int* is_locked) {
            *is_locked = 0;
            return SQLITE_OK;
          },
      .xFileControl = [](sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; },
      .xSectorSize = [](sqlite3_file*) { return kSectorBytes; },
      .xDeviceCharacteristics = [](sqlite3_file*) { return SQLITE_IOCAP_POWERSAFE_OVERWRITE; }};
  return methods;
}

}  // namespace quorate::pages
