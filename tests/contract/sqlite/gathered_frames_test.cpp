// Tests that a commit's frames reach SQLite's write-ahead log together, whole, or not at all.
#include "engines/sqlite/pages/files/gathered_frames.hpp"

#include <SQLiteCpp/Database.h>
#include <sqlite3.h>
#include <unistd.h>

#include <cerrno>
#include <random>

#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/pages/state/state_database.hpp"
#include "tests/contract/sqlite/shuffled_writes.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

int frame_writes = 0;
// Counted from 1. If it is 0, none fails.
int failing_frame_write = 0;

ssize_t counted_pwrite(int file, const void* bytes, std::size_t size, off_t at) {
  if (++frame_writes != failing_frame_write) return ::pwrite(file, bytes, size, at);
  errno = ENOSPC;
  return -1;
}

class GatheringDatabase {
 public:
  GatheringDatabase() : database_(created(file())) {
    use_write_ahead_log(database_);
    database_.exec("PRAGMA wal_autocheckpoint = 0; CREATE TABLE t (id INTEGER PRIMARY KEY, a)");
  }

  SQLite::Database* operator->() { return &database_; }

  // Returns SQLite's code.
  int commit(int failing_write = 0) {
    sqlite3_vfs* const vfs = sqlite3_vfs_find("unix");
    const auto counted = reinterpret_cast<sqlite3_syscall_ptr>(counted_pwrite);
    for (const char* name : {"pwrite", "pwrite64"}) vfs->xSetSystemCall(vfs, name, counted);
    frame_writes = 0;
    failing_frame_write = failing_write;
    const pages::GatheredFrames together(database_.getHandle(), buffer_);
    const int code = database_.tryExec("COMMIT");
    for (const char* name : {"pwrite", "pwrite64"}) vfs->xSetSystemCall(vfs, name, nullptr);
    return code;
  }

  std::string content() { return content_of(database_); }

  // Without the log's index, SQLite takes only the frames whose checksums are right.
  std::string content_after_crash() const {
    const TemporaryDirectory other;
    std::filesystem::copy(file(), other.path() / "db");
    std::filesystem::copy(directory_.path() / "db-wal", other.path() / "db-wal");
    SQLite::Database recovered = open_own_database(other.path() / "db", true);
    return content_of(recovered);
  }

 private:
  static SQLite::Database created(const std::filesystem::path& file) {
    create_database(file);
    return open_own_database(file, true);
  }
  static std::string content_of(SQLite::Database& database) {
    return database.execAndGet("SELECT group_concat(id || a) FROM t").getString();
  }
  std::filesystem::path file() const { return directory_.path() / "db"; }

  TemporaryDirectory directory_;
  SQLite::Database database_;
  std::string buffer_;
};

std::string replace_rows(std::uint32_t first, std::uint32_t count, std::uint32_t bytes) {
  return "WITH RECURSIVE n(i) AS (SELECT " + std::to_string(first) +
         " UNION ALL SELECT i + 1 FROM n LIMIT " + std::to_string(count) +
         ") REPLACE INTO t SELECT i, printf('%.*c', " + std::to_string(bytes) +
         ", char(97 + total_changes() % 26)) FROM n";
}

TEST_CASE("sqlite: the frames of a small commit are written at once") {
  GatheringDatabase database;
  database->exec("BEGIN; " + replace_rows(1, 20, 3'000));
  REQUIRE(database.commit() == SQLITE_OK);
  CHECK(frame_writes == 1);
  CHECK(database.content_after_crash() == database.content());
}

// With a small cache, SQLite writes frames early, overwrites them, and corrects their headers.
TEST_CASE("sqlite: a commit with gathered frames survives a crash, unless a write has failed") {
  std::mt19937 random(50);
  const auto up_to = [&](std::uint32_t most) {
    return std::uniform_int_distribution<std::uint32_t>(1, most)(random);
  };
  GatheringDatabase database;
  int failed = 0;
  for (int round = 0; round < 120; ++round) {
    CAPTURE(round);
    const std::string before = database.content();
    database->exec(up_to(2) == 1 ? "PRAGMA cache_size = 10" : "PRAGMA cache_size = 2000");
    database->exec("BEGIN");
    for (std::uint32_t left = up_to(3); left > 0; --left)
      database->exec(replace_rows(up_to(50), up_to(80), up_to(6'000)));
    const std::string after = database.content();
    const int failing = up_to(3) == 1 ? static_cast<int>(up_to(4)) : 0;
    const bool is_committed = database.commit(failing) == SQLITE_OK;
    REQUIRE(is_committed == (failing == 0 || frame_writes < failing));
    database->tryExec("ROLLBACK");
    failed += is_committed ? 0 : 1;
    REQUIRE(database.content() == (is_committed ? after : before));
    if (is_committed) REQUIRE(database.content_after_crash() == after);
    if (up_to(4) == 1) database->exec("PRAGMA wal_checkpoint(RESTART)");
  }
  CHECK(failed > 5);
}

// While it exists, the connection's writes to its WAL are shuffled.
class ShuffledWal {
 public:
  ShuffledWal(SQLite::Database& database, std::uint64_t seed)
      : writes_(seed, [this](const format::WalWrite& piece) {
          return below_->xWrite(file_, piece.bytes.data(), static_cast<int>(piece.bytes.size()),
                                static_cast<sqlite3_int64>(piece.at)) == SQLITE_OK;
        }) {
    sqlite3_file_control(database.getHandle(), "main", SQLITE_FCNTL_JOURNAL_POINTER, &file_);
    static ShuffledWal* self = nullptr;
    self = this;
    below_ = std::exchange(file_->pMethods, &methods_);
    methods_ = *below_;
    methods_.xWrite = [](sqlite3_file*, const void* bytes, int size, sqlite3_int64 at) {
      const format::WalWrite write{
          .at = static_cast<std::uint64_t>(at),
          .bytes = {static_cast<const char*>(bytes), static_cast<std::size_t>(size)}};
      return self->below([&] { return self->writes_.write(write) ? SQLITE_OK : SQLITE_IOERR; });
    };
    methods_.xRead = [](sqlite3_file* file, void* bytes, int size, sqlite3_int64 at) {
      return self->below([&] {
        return self->writes_.flush() ? self->below_->xRead(file, bytes, size, at) : SQLITE_IOERR;
      });
    };
    methods_.xSync = [](sqlite3_file*, int) { return SQLITE_OK; };
    methods_.xFileSize = [](sqlite3_file* file, sqlite3_int64* size) {
      return self->below([&] { return self->below_->xFileSize(file, size); });
    };
  }
  ~ShuffledWal() {
    file_->pMethods = below_;
    writes_.flush();
  }

 private:
  int below(const std::function<int()>& call) {
    file_->pMethods = below_;
    const int code = call();
    file_->pMethods = &methods_;
    return code;
  }

  ShuffledWrites writes_;
  sqlite3_file* file_ = nullptr;
  const sqlite3_io_methods* below_ = nullptr;
  sqlite3_io_methods methods_{};
};

TEST_CASE("sqlite: frames are gathered and stamped whatever the order of their writes") {
  const TemporaryDirectory directory;
  expect_ok(pages::StateDatabase::create(directory.path() / "state", 1));
  pages::StateDatabase state(directory.path() / "state", pages::StateDatabase::Access::write);
  SQLite::Database& database = state.database();
  database.exec("CREATE TABLE t (id INTEGER PRIMARY KEY, a)");
  const std::string content = "SELECT group_concat(id || a) FROM t";
  std::string buffer;
  for (std::uint32_t seed = 0; seed < 40; ++seed) {
    CAPTURE(seed);
    database.exec(seed % 2 == 0 ? "PRAGMA cache_size = 10" : "PRAGMA cache_size = 2000");
    {
      const ShuffledWal shuffled(database, seed);
      database.exec("BEGIN;" + replace_rows(1, seed + 1, 3'000) + ";" + replace_rows(1, 5, 99));
    }
    const std::string expected = database.execAndGet(content).getString();
    {
      const pages::GatheredFrames together(database.getHandle(), buffer);
      const ShuffledWal shuffled(database, seed);
      database.exec("COMMIT");
      together.check_written();
    }
    const TemporaryDirectory crashed;
    for (const char* name : {"state", "state-wal"})
      std::filesystem::copy(directory.path() / name, crashed.path() / name);
    for (const TemporaryDirectory* each : {&directory, &crashed}) {
      pages::StateDatabase reader(each->path() / "state", pages::StateDatabase::Access::read);
      reader.check_pages();
      REQUIRE(reader.database().execAndGet(content).getString() == expected);
    }
  }
}

TEST_CASE("sqlite: storing outcomes compiles no statement again") {
  const TemporaryDirectory directory;
  expect_ok(pages::StateDatabase::create(directory.path() / "state", 1));
  pages::StateDatabase state(directory.path() / "state", pages::StateDatabase::Access::write);
  const auto compilations_after = [&](std::uint64_t index) {
    MetaChange change;
    change.outcomes.push_back({.key = std::to_string(index), .keep_us = 1});
    state.write([&] { state.store(index, 0, change); });
    sqlite3* const handle = state.database().getHandle();
    int count = 0;
    for (sqlite3_stmt* each = sqlite3_next_stmt(handle, nullptr); each != nullptr;
         each = sqlite3_next_stmt(handle, each))
      count += sqlite3_stmt_status(each, SQLITE_STMTSTATUS_REPREPARE, 0);
    return count;
  };
  const int first = compilations_after(1);
  CHECK(compilations_after(2) == first);
}

}  // namespace
}  // namespace quorate::testing
