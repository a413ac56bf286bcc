#include "tests/mount/sim/application.hpp"

#include <sqlite3.h>

#include <fmt/format.h>
#include <algorithm>

namespace quorate::mount_sim {
namespace {

std::string bulk_rows(std::int64_t rows, std::int64_t bytes) {
  return fmt::format(
      "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {}) "
      "INSERT INTO bulk SELECT randomblob(8) || zeroblob({}) FROM n;",
      rows, bytes);
}

}  // namespace

void Application::run() {
  const Habits& habits = tenancy_.habits;
  for (;; sleep_us(random().chance(300) ? 0 : random().between(0, habits.longest_pause_us))) {
    if (random().chance(habits.transfers)) {
      try_transfer();
    } else if (random().chance(600)) {
      try_read();
    } else {
      attempt([this] {
        disturb();
        return 0;
      });
    }
    if (random().chance(20)) database_.reset();
  }
}

std::optional<std::int64_t> Application::try_read() {
  return attempt([this] { return read(); });
}

std::optional<std::int64_t> Application::try_transfer() {
  return attempt([this] { return transfer(); });
}

void Application::try_checkpoint() {
  attempt([this] { return database_->exec("PRAGMA wal_checkpoint(TRUNCATE)"); });
}

std::optional<std::int64_t> Application::attempt(const std::function<std::int64_t()>& work) {
  try {
    if (!database_) connect();
    return work();
  } catch (const SQLite::Exception& error) {
    const int code = error.getErrorCode() & 0xff;
    trace(fmt::format("an application gets: {} ({})", error.what(), error.getExtendedErrorCode()));
    const bool is_of_fault =
        code == SQLITE_IOERR || code == SQLITE_PROTOCOL || code == SQLITE_CANTOPEN;
    const bool may_fail = !tenancy_.habits.expects_no_error || !tenancy_.may_write;
    if (code != SQLITE_BUSY && !(is_of_fault && may_fail))
      violate(std::string("an application gets an error: ") + error.what());
    tenancy_.errors += code == SQLITE_BUSY ? 0 : 1;
    if (database_) database_->tryExec("ROLLBACK");
    // Most applications go on with their connection.
    if (code == SQLITE_PROTOCOL || random().chance(200)) database_.reset();
    sleep_us(5 * kMs);
    return std::nullopt;
  }
}

void Application::connect() {
  seen_ = 0;
  client_.shuffles_writes = tenancy_.habits.shuffles_writes;
  database_.emplace(fmt::format("{}/{}", kMountDirectory, kDatabaseName), SQLite::OPEN_READWRITE,
                    2'000);
  database_->exec(fmt::format(
      "PRAGMA synchronous = FULL; PRAGMA temp_store = MEMORY; PRAGMA cache_size = {};"
      "PRAGMA wal_autocheckpoint = {}; PRAGMA journal_size_limit = {}",
      random().chance(500) ? 5 : 500, random().between(5, 200), random().between(-1, 0)));
}

std::int64_t Application::read() {
  Bank& bank = tenancy_.bank;
  const bool is_linearizable =
      client_.mount.context().has_linearizable_reads && tenancy_.habits.unpublished_commits == 0;
  const std::int64_t floor = is_linearizable ? bank.latest() : std::max(seen_, tenancy_.committed);
  database_->exec("BEGIN");
  seen_ = bank.look(*database_, floor, is_linearizable ? "a linearizable read" : "a read").count;
  if (random().chance(100)) {
    sleep_us(random().between(0, 300 * kMs));
    if (bank.look(*database_, seen_, "a read").count != seen_) violate("a snapshot has changed");
  }
  database_->exec("COMMIT");
  return seen_;
}

// With the write lock, a transaction sees the latest state, and all earlier commits are settled.
Sight Application::begin_writing() {
  Bank& bank = tenancy_.bank;
  const bool is_certain = tenancy_.may_write && tenancy_.habits.unpublished_commits == 0;
  const std::int64_t floor = is_certain ? bank.latest() : seen_;
  const std::map<std::int64_t, std::int64_t> failed = tenancy_.in_doubt[client_.inodes];
  database_->exec("BEGIN IMMEDIATE");
  Sight sight = bank.look(*database_, floor, "a transaction with the write lock");
  for (const auto& [id, place] : failed) {
    if (is_certain && sight.count < place) bank.rule_out(id);
    tenancy_.in_doubt[client_.inodes].erase(id);
  }
  seen_ = sight.count;
  return sight;
}

std::int64_t Application::transfer() {
  Bank& bank = tenancy_.bank;
  if (random().chance(800)) {
    begin_writing();
  } else {
    database_->exec("BEGIN");
    seen_ = bank.look(*database_, seen_, "a transaction").count;
  }
  const Transfer transfer = bank.new_transfer(tenancy_.owner);
  const bool loses_locks = random().chance(tenancy_.habits.lost_locks);
  for (const std::string& sql : transfer.statements()) {
    database_->exec(sql);
    if (random().chance(10)) sleep_us(random().between(0, 1'500 * kMs));
    if (!loses_locks && random().chance(20))
      database_->exec("SAVEPOINT a;" + bulk_rows(20, 900) + "ROLLBACK TO a");
  }
  // That takes several requests.
  if (random().chance(3)) database_->exec("DELETE FROM bulk;" + bulk_rows(25, 50'000));
  if (loses_locks) {
    client_.mount.has_had_disorder = true;
    client_.close(mount::Part::shm);
    sleep_us(random().between(0, 20 * kMs));
  }
  client_.fails_after_commit = random().chance(tenancy_.habits.unpublished_commits);
  client_.commits_unnoticed = random().chance(tenancy_.habits.unnoticed_commits);
  const int code = database_->tryExec("COMMIT");
  client_.fails_after_commit = client_.commits_unnoticed = false;
  const std::int64_t place = seen_ + 1;
  trace(fmt::format("transfer {} at {}: {}", transfer.id, place, sqlite3_errstr(code)));
  if (code != SQLITE_OK) tenancy_.in_doubt[client_.inodes][transfer.id] = place;
  if (code == SQLITE_OK) bank.acknowledge(transfer, place);
  if (code == SQLITE_OK) tenancy_.committed = std::max(tenancy_.committed, seen_ = place);
  if (loses_locks) database_.reset();
  if (code != SQLITE_OK) throw SQLite::Exception(sqlite3_errstr(code), code);
  return place;
}

void Application::disturb() {
  if (random().chance(1'000 - tenancy_.habits.transfers)) {
    begin_writing();
    database_->exec("COMMIT");
    return;
  }
  const std::array scripts{bulk_rows(10, 700),
                           "BEGIN IMMEDIATE;" + bulk_rows(30, 900) + "ROLLBACK",
                           std::string("DELETE FROM bulk; PRAGMA incremental_vacuum"),
                           std::string("DELETE FROM bulk; VACUUM"),
                           std::string("CREATE INDEX IF NOT EXISTS by_id ON ledger (id)"),
                           std::string("DROP INDEX IF EXISTS by_id"),
                           std::string("PRAGMA wal_checkpoint(PASSIVE)"),
                           std::string("PRAGMA wal_checkpoint(RESTART)"),
                           std::string("PRAGMA wal_checkpoint(TRUNCATE)")};
  database_->exec(scripts.at(random().next() % scripts.size()));
}

}  // namespace quorate::mount_sim
