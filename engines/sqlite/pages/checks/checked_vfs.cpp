#include "engines/sqlite/pages/checks/checked_vfs.hpp"

#include <map>
#include <mutex>
#include <new>

#include "engines/sqlite/connection/sqlite_setup.hpp"
#include "engines/sqlite/pages/checks/page_checker.hpp"

namespace quorate::pages {
namespace {

constexpr int kWriteLock = 0;

// The system's file follows it in memory.
struct CheckedFile {
  sqlite3_file base;
  // Belongs to the database's file, which is closed after the write-ahead log.
  PageChecker* checker;
  bool is_log;
};

CheckedFile& checked(sqlite3_file* file) {
  return *reinterpret_cast<CheckedFile*>(file);
}

sqlite3_file* system_file(sqlite3_file* file) {
  return reinterpret_cast<sqlite3_file*>(&checked(file) + 1);
}

template <auto Method, typename... Arguments>
auto pass_on(sqlite3_file* file, Arguments... arguments) {
  sqlite3_file* const below = system_file(file);
  return (below->pMethods->*Method)(below, arguments...);
}

// No exception may pass through SQLite.
template <typename Work>
int unless_out_of_memory(Work work) {
  try {
    return work();
  } catch (const std::bad_alloc&) {
    return SQLITE_IOERR_NOMEM;
  }
}

int close_checked(sqlite3_file* file) {
  if (!checked(file).is_log) delete checked(file).checker;
  return pass_on<&sqlite3_io_methods::xClose>(file);
}

// SQLite takes what is missing from a short read for zeros, so that is checked too.
int read_checked(sqlite3_file* file, void* out, int size, sqlite3_int64 at) {
  const int code = pass_on<&sqlite3_io_methods::xRead>(file, out, size, at);
  if (code != SQLITE_OK && code != SQLITE_IOERR_SHORT_READ) return code;
  return unless_out_of_memory([&] {
    PageChecker& checker = *checked(file).checker;
    const std::span bytes(static_cast<char*>(out), static_cast<std::size_t>(size));
    const bool is_right = checked(file).is_log ? checker.check_in_log(bytes, at)
                                               : checker.check_in_database(bytes, at);
    return is_right ? code : SQLITE_IOERR_DATA;
  });
}

// Only checkpoints write to the database's file, and their pages have stamps already. A stamp is
// the part of a page that SQLite never uses, so it may change in the caller's bytes.
int write_stamped(sqlite3_file* file, const void* in, int size, sqlite3_int64 at) {
  return unless_out_of_memory([&] {
    const std::span bytes(static_cast<char*>(const_cast<void*>(in)),
                          static_cast<std::size_t>(size));
    if (checked(file).is_log)
      return checked(file).checker->write_stamped(system_file(file), bytes, at);
    return pass_on<&sqlite3_io_methods::xWrite>(file, in, size, at);
  });
}

// Otherwise, SQLite would read long values in parts of pages, which cannot be checked.
int whole_pages_only(sqlite3_file* file) {
  return pass_on<&sqlite3_io_methods::xDeviceCharacteristics>(file) & ~SQLITE_IOCAP_SUBPAGE_READ;
}

int map_index(sqlite3_file* file, int region, int size, int extends, volatile void** address) {
  const int code = pass_on<&sqlite3_io_methods::xShmMap>(file, region, size, extends, address);
  if (code != SQLITE_OK && code != SQLITE_READONLY) return code;
  return unless_out_of_memory([&] {
    checked(file).checker->note_mapping(region, *address);
    return code;
  });
}

int lock_index(sqlite3_file* file, int lock, int count, int flags) {
  PageChecker& checker = *checked(file).checker;
  const int ended = unless_out_of_memory([&] {
    if (lock == kWriteLock && (flags & SQLITE_SHM_UNLOCK) != 0) checker.end_writing();
    return SQLITE_OK;
  });
  const int code = pass_on<&sqlite3_io_methods::xShmLock>(file, lock, count, flags);
  if (code != SQLITE_OK) return code;
  checker.note_lock(lock, flags);
  return ended;
}

int unmap_index(sqlite3_file* file, int deletes) {
  checked(file).checker->note_unmapped();
  return pass_on<&sqlite3_io_methods::xShmUnmap>(file, deletes);
}

// Version 2 has no memory-mapped pages.
constexpr sqlite3_io_methods kCheckedMethods{
    .iVersion = 2,
    .xClose = close_checked,
    .xRead = read_checked,
    .xWrite = write_stamped,
    .xTruncate = pass_on<&sqlite3_io_methods::xTruncate>,
    .xSync = pass_on<&sqlite3_io_methods::xSync>,
    .xFileSize = pass_on<&sqlite3_io_methods::xFileSize>,
    .xLock = pass_on<&sqlite3_io_methods::xLock>,
    .xUnlock = pass_on<&sqlite3_io_methods::xUnlock>,
    .xCheckReservedLock = pass_on<&sqlite3_io_methods::xCheckReservedLock>,
    .xFileControl = pass_on<&sqlite3_io_methods::xFileControl>,
    .xSectorSize = pass_on<&sqlite3_io_methods::xSectorSize>,
    .xDeviceCharacteristics = whole_pages_only,
    .xShmMap = map_index,
    .xShmLock = lock_index,
    .xShmBarrier = pass_on<&sqlite3_io_methods::xShmBarrier>,
    .xShmUnmap = unmap_index};

sqlite3_vfs* system_vfs() {
  prepare_sqlite();
  return sqlite3_vfs_find(nullptr);
}

}  // namespace

std::shared_ptr<CheckedVfs> CheckedVfs::of(const std::filesystem::path& file, Check check) {
  static std::mutex mutex;
  static std::map<std::pair<std::filesystem::path, Check>, std::weak_ptr<CheckedVfs>> in_use;
  const std::lock_guard lock(mutex);
  std::erase_if(in_use, [](const auto& each) { return each.second.expired(); });
  std::weak_ptr<CheckedVfs>& known = in_use[{std::filesystem::absolute(file), check}];
  std::shared_ptr<CheckedVfs> vfs = known.lock();
  if (!vfs) known = vfs = std::make_shared<CheckedVfs>(check);
  return vfs;
}

// Each transaction needs page 1, and reads it again if there has been a commit.
std::uint64_t CheckedVfs::stamped_index(sqlite3* connection) {
  sqlite3_file* file = nullptr;
  sqlite3_file_control(connection, "main", SQLITE_FCNTL_FILE_POINTER, &file);
  return checked(file).checker->stamped_index();
}

CheckedVfs::CheckedVfs(Check check)
    : check_(check),
      name_("checked-" + std::to_string(reinterpret_cast<std::uintptr_t>(this))),
      system_(system_vfs()),
      vfs_(*system_) {
  vfs_.zName = name_.c_str();
  vfs_.pAppData = this;
  vfs_.szOsFile += sizeof(CheckedFile);
  vfs_.xOpen = open;
  sqlite3_vfs_register(&vfs_, 0);
}

CheckedVfs::~CheckedVfs() {
  sqlite3_vfs_unregister(&vfs_);
}

int CheckedVfs::open(sqlite3_vfs* vfs, const char* name, sqlite3_file* file, int flags,
                     int* granted) {
  CheckedVfs& self = *static_cast<CheckedVfs*>(vfs->pAppData);
  const bool is_log = (flags & SQLITE_OPEN_WAL) != 0;
  if (name == nullptr || (!is_log && (flags & SQLITE_OPEN_MAIN_DB) == 0))
    return self.system_->xOpen(self.system_, name, file, flags, granted);
  file->pMethods = nullptr;
  return unless_out_of_memory([&] {
    auto own = is_log ? nullptr : std::make_unique<PageChecker>(self.check_, self.ledger_);
    const int code = self.system_->xOpen(self.system_, name, system_file(file), flags, granted);
    if (code != SQLITE_OK) return code;
    checked(file) = {
        .base = {&kCheckedMethods},
        .checker = is_log ? checked(sqlite3_database_file_object(name)).checker : own.release(),
        .is_log = is_log};
    return SQLITE_OK;
  });
}

}  // namespace quorate::pages
