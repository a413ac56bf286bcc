#include "tests/mount/sim/sim_vfs.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <cstring>

#include "protocol/pages/mount_rules.hpp"
#include "tests/mount/sim/sim_mount.hpp"

namespace quorate::mount_sim {
namespace {

using mount::LockType;
using mount::MountedDatabase;
using mount::Part;

// https://sqlite.org/walformat.html#locks
constexpr std::uint64_t kFirstSharedLock = 0x4000'0002;
constexpr std::uint64_t kSharedLocks = 510;
constexpr std::uint64_t kFirstWalLock = 120;
constexpr std::uint64_t kOpenLock = 128;

struct MountedFile {
  sqlite3_file base;
  Client* client;
  Part part;
  bool has_wal_index;

  static MountedFile& of(sqlite3_file* file) { return *reinterpret_cast<MountedFile*>(file); }

  template <typename Request>
  auto ask(Request request) const {
    std::optional<std::invoke_result_t<Request, MountedDatabase&>> response;
    client->request([&] { response = request(*client->inodes->database); });
    return std::move(*response);
  }

  int set_lock(Part of, LockType type, std::uint64_t first, std::uint64_t count) const {
    client->has_written = false;
    const mount::ByteLock wanted{.owner = client->owner,
                                 .handle = client->handle_of(of),
                                 .type = type,
                                 .first = first,
                                 .last = first + count - 1};
    const Result<bool> is_set =
        ask([&](auto& database) { return database.set_lock(of, wanted, *client); });
    return is_set.value_or(false) ? SQLITE_OK : SQLITE_BUSY;
  }

  bool write(std::uint64_t at, std::string_view bytes) const {
    client->has_written |= part == Part::wal;
    return ask([&](auto& database) {
      // Such a write never waits, so no other thread sees the rule switched off.
      const MountRule broken = broken_mount_rule();
      if (client->commits_unnoticed) broken_mount_rule() = MountRule::find_commits;
      const bool is_written = database.write(part, client->owner, at, bytes).has_value();
      broken_mount_rule() = broken;
      return is_written;
    });
  }

  bool is_shuffled() const { return part == Part::wal && client->shuffled; }
};

int read_file(sqlite3_file* file, void* data, int size, sqlite3_int64 at) {
  const MountedFile& self = MountedFile::of(file);
  if (self.is_shuffled() && !self.client->shuffled->flush()) return SQLITE_IOERR_READ;
  const Result<std::string> bytes =
      self.ask([&](auto& database) { return database.read(self.part, at, size); });
  if (!bytes) return SQLITE_IOERR_READ;
  std::memset(data, 0, size);
  bytes->copy(static_cast<char*>(data), size);
  return std::cmp_equal(bytes->size(), size) ? SQLITE_OK : SQLITE_IOERR_SHORT_READ;
}

int write_file(sqlite3_file* file, const void* data, int size, sqlite3_int64 at) {
  const MountedFile& self = MountedFile::of(file);
  const format::WalWrite write{
      .at = static_cast<std::uint64_t>(at),
      .bytes = {static_cast<const char*>(data), static_cast<std::size_t>(size)}};
  if (self.is_shuffled() ? !self.client->shuffled->write(write) : !self.write(at, write.bytes))
    return SQLITE_IOERR_WRITE;
  if (self.part == Part::database && std::exchange(self.client->mount.has_stray_write, false))
    self.write(at, std::string(size, 'x'));
  return SQLITE_OK;
}

int map_wal_index(sqlite3_file* file, int region, int, int extends, volatile void** memory) {
  MountedFile& self = MountedFile::of(file);
  if (!self.has_wal_index && self.set_lock(Part::shm, LockType::read, kOpenLock, 1) != SQLITE_OK)
    return SQLITE_IOERR_SHMOPEN;
  self.has_wal_index = true;
  auto& index = self.client->inodes->wal_index;
  while (extends != 0 && std::cmp_less_equal(index.size(), region)) index.emplace_back();
  *memory = std::cmp_less(region, index.size()) ? index.at(region).data() : nullptr;
  return SQLITE_OK;
}

int lock_wal_index(sqlite3_file* file, int first, int count, int flags) {
  LockType type = (flags & SQLITE_SHM_SHARED) != 0 ? LockType::read : LockType::write;
  if ((flags & SQLITE_SHM_UNLOCK) != 0) type = LockType::none;
  if (auto& shuffled = MountedFile::of(file).client->shuffled; shuffled && first == 0)
    shuffled->end_transaction();
  return MountedFile::of(file).set_lock(Part::shm, type, kFirstWalLock + first, count);
}

void add_locks(sqlite3_io_methods& methods) {
  methods.xLock = [](sqlite3_file* file, int level) {
    const LockType type = level == SQLITE_LOCK_SHARED ? LockType::read : LockType::write;
    return MountedFile::of(file).set_lock(Part::database, type, kFirstSharedLock, kSharedLocks);
  };
  methods.xUnlock = [](sqlite3_file* file, int level) {
    if (level != SQLITE_LOCK_NONE) return SQLITE_OK;
    return MountedFile::of(file).set_lock(Part::database, LockType::none, kFirstSharedLock,
                                          kSharedLocks);
  };
  methods.xCheckReservedLock = [](sqlite3_file*, int* is_locked) { return *is_locked = 0; };
  methods.xShmMap = map_wal_index;
  methods.xShmLock = lock_wal_index;
  // Others may run while the header of the index is half written.
  methods.xShmBarrier = [](sqlite3_file*) { sleep_us(0); };
  methods.xShmUnmap = [](sqlite3_file* file, int) {
    MountedFile::of(file).has_wal_index = false;
    MountedFile::of(file).client->close(Part::shm);
    return SQLITE_OK;
  };
}

sqlite3_io_methods mounted_methods() {
  sqlite3_io_methods methods{};
  methods.iVersion = 2;
  methods.xClose = [](sqlite3_file* file) {
    MountedFile::of(file).client->close(MountedFile::of(file).part);
    return SQLITE_OK;
  };
  methods.xRead = read_file;
  methods.xWrite = write_file;
  methods.xTruncate = [](sqlite3_file* file, sqlite3_int64 size) {
    const MountedFile& self = MountedFile::of(file);
    return self.ask([&](auto& database) { return database.resize(self.part, size); })
               ? SQLITE_OK
               : SQLITE_IOERR_TRUNCATE;
  };
  methods.xSync = [](sqlite3_file* file, int) {
    const bool fails = std::exchange(MountedFile::of(file).client->fails_after_commit, false);
    return fails ? SQLITE_IOERR_FSYNC : SQLITE_OK;
  };
  methods.xFileSize = [](sqlite3_file* file, sqlite3_int64* size) {
    const MountedFile& self = MountedFile::of(file);
    *size = self.client->inodes->database->status(self.part).st_size;
    return SQLITE_OK;
  };
  methods.xFileControl = [](sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; };
  methods.xSectorSize = [](sqlite3_file*) { return 4'096; };
  methods.xDeviceCharacteristics = [](sqlite3_file*) { return SQLITE_IOCAP_POWERSAFE_OVERWRITE; };
  add_locks(methods);
  return methods;
}

sqlite3_vfs& former_vfs() {
  static sqlite3_vfs& former = *sqlite3_vfs_find(nullptr);
  return former;
}

bool is_mounted(const char* name) {
  return name != nullptr && std::string_view(name).starts_with(kMountDirectory);
}

int open_file(sqlite3_vfs*, const char* name, sqlite3_file* file, int flags, int* granted) {
  if (!is_mounted(name)) return former_vfs().xOpen(&former_vfs(), name, file, flags, granted);
  static const sqlite3_io_methods methods = mounted_methods();
  auto& client = dynamic_cast<Client&>(Process::current());
  const bool is_database = (flags & SQLITE_OPEN_MAIN_DB) != 0;
  if (is_database) client.request([&] { client.inodes = client.mount.open(client.is_helper()); });
  if (!client.inodes || (!is_database && (flags & SQLITE_OPEN_WAL) == 0)) return SQLITE_CANTOPEN;
  MountedFile::of(file) = {.base = {&methods},
                           .client = &client,
                           .part = is_database ? Part::database : Part::wal,
                           .has_wal_index = false};
  if (!is_database && client.shuffles_writes) {
    client.shuffled.emplace(random().next(), [file](const format::WalWrite& piece) {
      return MountedFile::of(file).write(piece.at, piece.bytes);
    });
  }
  if (granted != nullptr) *granted = flags;
  return SQLITE_OK;
}

}  // namespace

void install_mount_vfs() {
  static sqlite3_vfs vfs = former_vfs();
  vfs.zName = "mounted";
  vfs.xOpen = open_file;
  vfs.xAccess = [](sqlite3_vfs*, const char* name, int flags, int* exists) {
    if (!is_mounted(name)) return former_vfs().xAccess(&former_vfs(), name, flags, exists);
    *exists = std::string_view(name).ends_with("-wal") ? 1 : 0;
    return SQLITE_OK;
  };
  vfs.xSleep = [](sqlite3_vfs*, int time_us) {
    sleep_us(time_us);
    return time_us;
  };
  vfs.xRandomness = [](sqlite3_vfs*, int size, char* bytes) {
    std::generate_n(bytes, size, [] { return static_cast<char>(random().next()); });
    return size;
  };
  sqlite3_vfs_register(&vfs, 1);
  sqlite3_randomness(0, nullptr);
}

}  // namespace quorate::mount_sim
