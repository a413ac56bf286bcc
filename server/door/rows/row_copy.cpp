#include "server/door/rows/row_copy.hpp"

#include <SQLiteCpp/Backup.h>
#include <sqlite3.h>

#include "base/files/file.hpp"
#include "core/storage/paced_writeback.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/schema/indexes.hpp"
#include "engines/sqlite/schema/schema.hpp"

namespace quorate {
namespace {

ClusterMeta load_existing_meta(SQLite::Database& database) {
  std::optional<ClusterMeta> meta = load_meta(database);
  if (!meta) throw_damage("it belongs to no cluster");
  return std::move(*meta);
}

Result<void> finish_snapshot(Connection& connection) {
  pages::WriteAheadLog log(connection.database());
  return log.empty();
}

}  // namespace

RowCopy::RowCopy(const std::filesystem::path& file)
    : connection_(file, Connection::Access::apply),
      meta_(load_existing_meta(connection_.database())),
      log_(connection_.database()),
      watch_(connection_.database(), log_),
      log_base_(load_log_base(connection_.database())),
      applier_(connection_.database()),
      meta_update_(connection_.database()),
      keys_(connection_.database()) {
  SQLite::Database& database = connection_.database();
  log_.take_restart();
  if (!watch_.check_file_is_current(log_base_)) {
    // The next process to open the database is told by the node's own marker.
    database.exec("UPDATE _cluster_meta SET log_base = 0");
    log_base_ = 0;
    return;
  }
  // A view may refer to this table, and definitions fail if it is missing.
  if (!database.tableExists("sqlite_stat1")) database.exec("ANALYZE sqlite_schema");
  // Release 0.2 has another version of SQLite.
  rebuild_computed_indexes(database);
}

Result<void> RowCopy::begin_writing() {
  if (is_writing_) return {};
  connection_.database().exec("BEGIN IMMEDIATE");
  is_writing_ = true;
  applier_.begin();
  digest_.reset();
  has_changes_ = false;
  return watch_.check_unchanged();
}

// A row that differs from the leader's is overwritten. The copies are compared before the switch.
Result<void> RowCopy::apply(std::string_view changes) {
  if (auto begun = begin_writing(); !begun || changes.empty()) return begun;
  digest_.add_blob(changes);
  has_changes_ = true;
  return applier_.apply(changes);
}

Result<void> RowCopy::commit_at(Position position, const MetaChange& change) {
  if (auto begun = begin_writing(); !begun) return begun;
  SQLite::Database& database = connection_.database();
  ClusterMeta next = meta_;
  next.applied = position;
  if (change.clock_us != 0) pass_time(next, change.clock_us);
  if (has_changes_) next.digest = chain(next.digest, digest_.finish());
  next.mode = change.mode.value_or(next.mode);
  meta_update_.run(next, log_base_);
  if (change.membership) store_membership(database, next.membership = *change.membership);
  if (change.accounts) store_accounts(database, next.accounts = *change.accounts);
  for (const KeyedOutcome& outcome : change.outcomes) keys_.keep(outcome, next.elapsed_us);
  if (!change.outcomes.empty()) keys_.remove_expired(next.elapsed_us, change.outcomes.size());
  database.exec("COMMIT");
  is_writing_ = false;
  if (log_.take_restart()) log_base_ = meta_.applied.index;
  meta_ = std::move(next);
  return log_.maintain();
}

void RowCopy::release() noexcept {
  is_writing_ = false;
  if (sqlite3_get_autocommit(connection_.handle()) == 0) connection_.database().tryExec("ROLLBACK");
}

Result<void> RowCopy::check_health() {
  if (auto in_place = watch_.check_in_place(); !in_place) return in_place;
  return watch_.check_unchanged();
}

void RowCopy::for_each_outcome(const pages::OutcomeSink& take) {
  RawStatement rows(connection_.handle(),
                    "SELECT key, expires_us, outcome FROM _cluster_keys WHERE +expires_us > ?");
  rows.bind(1, meta_.elapsed_us);
  while (rows.step()) {
    take({.key = rows.bytes(0),
          .expires_us = sqlite3_column_int64(rows.handle(), 1),
          .bytes = rows.bytes(2)});
  }
}

Result<void> mark_as_row_snapshot(const std::filesystem::path& file, const ClusterMeta& meta,
                                  const std::vector<KeyedOutcome>& outcomes) {
  Connection connection(file, Connection::Access::apply);
  drop_own_tables(connection.database());
  store_meta(connection.database(), meta);
  ClusterKeys keys(connection.database());
  for (const KeyedOutcome& outcome : outcomes) keys.keep(outcome, meta.elapsed_us);
  return finish_snapshot(connection);
}

Result<void> adopt_row_snapshot(const std::filesystem::path& file, const ClusterMeta& own) {
  Connection connection(file, Connection::Access::write);
  SQLite::Database& database = connection.database();
  if (auto sound = check_for_damage(database); !sound) return sound;
  if (pages::find_file_format(database) != 2) throw_damage("it is not a snapshot");
  repair_indexes(database);
  ClusterMeta meta = load_existing_meta(database);
  meta.node_id = own.node_id;
  meta.role = own.role;
  store_meta(database, meta);
  return finish_snapshot(connection);
}

Position copy_rows(const std::filesystem::path& source, const std::filesystem::path& target) {
  // 8 MiB with pages of 4 KiB.
  constexpr int kPagesAtOnce = 2'048;
  SQLite::Database from = open_own_database(source, false);
  // The read transaction determines what the copy sees, however long it takes.
  from.exec("BEGIN");
  const Position position = pages::load_position(from);
  create_database(target);
  SQLite::Database to = open_own_database(target, true);
  to.exec("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF");
  SQLite::Backup backup(to, from);
  const File file(target, O_RDONLY);
  PacedWriteback writeback;
  for (int code = SQLITE_OK; code != SQLITE_DONE;) {
    code = backup.executeStep(kPagesAtOnce);
    if (code != SQLITE_OK && code != SQLITE_DONE)
      throw SQLite::Exception("The database is busy", code);
    if (!writeback.wrote(file.descriptor(), std::filesystem::file_size(target)))
      throw SQLite::Exception("The disk does not take the copy", SQLITE_IOERR_WRITE);
  }
  return position;
}

}  // namespace quorate
