#include "engines/sqlite/database_copy.hpp"

#include <SQLiteCpp/Backup.h>
#include <sqlite3.h>

#include <string>
#include <system_error>

#include "core/storage/file.hpp"
#include "core/storage/paced_writeback.hpp"
#include "core/storage/space_reserve.hpp"
#include "engines/sqlite/cluster_keys.hpp"
#include "engines/sqlite/cluster_meta.hpp"
#include "engines/sqlite/connection.hpp"
#include "engines/sqlite/schema.hpp"
#include "engines/sqlite/sqlite_error.hpp"
#include "engines/sqlite/sqlite_setup.hpp"
#include "engines/sqlite/write_ahead_log.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

Result<void> sync_path(const fs::path& path, int flags) {
  if (File(path, flags).sync()) return {};
  return fail(ErrorCode::io_error, "Cannot make " + path.string() +
                                       " durable: " + std::generic_category().message(errno) + ".");
}

// 8 MiB with pages of 4 KiB.
constexpr int kPagesAtOnce = 2'048;

void copy_steadily(SQLite::Backup& backup, const fs::path& target) {
  const File file(target, O_RDONLY);
  PacedWriteback writeback;
  int code = SQLITE_OK;
  while (code != SQLITE_DONE) {
    code = backup.executeStep(kPagesAtOnce);
    // Do not wait for locks: nothing else uses the copy, and a read transaction on the source is
    // already open.
    if (code != SQLITE_OK && code != SQLITE_DONE)
      throw SQLite::Exception("The database is busy", code);
    std::error_code ignored;
    const std::uintmax_t size = fs::file_size(target, ignored);
    if (!ignored && !writeback.wrote(file.descriptor(), size))
      throw SQLite::Exception("The disk does not take the copy", SQLITE_IOERR_WRITE);
  }
}

// Fails only if the database is damaged. Other problems, such as a missing collation, are the same
// on the node that the snapshot comes from, and it works with them.
Result<void> check_for_damage(SQLite::Database& database) {
  try {
    return check_soundness(database);
  } catch (const SQLite::Exception& exception) {
    if (is_database_failure(to_error(exception).code)) throw;
    return {};
  }
}

// Makes `target` a hard link to the source file, or a copy if that is not possible. Keeps a link
// from an interrupted attempt, because its -wal may hold half of a change.
void link_or_copy(const fs::path& source, const fs::path& target) {
  std::error_code error;
  if (fs::equivalent(source, target, error)) return;
  remove_database(target);
  fs::create_hard_link(source, target, error);
  if (error) fs::copy_file(source, target);
}

Position copy_pages(const fs::path& source, const fs::path& target) {
  Connection from(source, Connection::Access::read);
  // The read transaction determines what the copy sees, however long it takes.
  from.database().exec("BEGIN");
  const std::optional<ClusterMeta> meta = load_meta(from.database());
  SQLite::Database to(fs::absolute(target).string(), SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);
  to.exec("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF");
  SQLite::Backup backup(to, from.database());
  copy_steadily(backup, target);
  return meta ? meta->applied : Position{};
}

}  // namespace

void remove_database(const fs::path& file) {
  for (const char* suffix : {"", "-wal", "-shm"}) {
    std::error_code ignored;
    fs::remove(with_suffix(file, suffix), ignored);
  }
}

Result<void> rename_durably(const fs::path& from, const fs::path& to) {
  std::error_code error;
  fs::rename(from, to, error);
  if (error) {
    return fail(ErrorCode::io_error, "Cannot rename " + from.string() + " to " + to.string() +
                                         ": " + error.message() + ".");
  }
  return sync_path(fs::absolute(to).parent_path(), O_RDONLY | O_DIRECTORY);
}

Result<Position> copy_database(const fs::path& source, const fs::path& target) {
  const fs::path beside = with_suffix(target, ".partial");
  remove_database(beside);
  std::error_code ignored;
  const std::uintmax_t bytes = fs::file_size(source, ignored);
  const std::uintmax_t free = fs::space(fs::absolute(target).parent_path(), ignored).available;
  if (free < bytes + SpaceReserve::kCopiesLeaveBytes) {
    return fail(ErrorCode::disk_full,
                "A copy of the database takes " + std::to_string(bytes >> 20) +
                    " MiB and must leave " + std::to_string(SpaceReserve::kCopiesLeaveBytes >> 20) +
                    " MiB for the node, but only " + std::to_string(free >> 20) +
                    " MiB are free beside " + target.string() + ". Free some disk space.");
  }
  const Position position = copy_pages(source, beside);
  if (auto synced = sync_path(beside, O_RDONLY); !synced) return fail(synced);
  if (auto renamed = rename_durably(beside, target); !renamed) return fail(renamed);
  return position;
}

Result<void> make_plain(const fs::path& file) {
  Connection connection(file, Connection::Access::write);
  SQLite::Database& database = connection.database();
  if (auto sound = check_for_damage(database); !sound) return sound;
  repair_indexes(database);
  drop_own_tables(database);
  const bool has_statistics =
      database.execAndGet("SELECT count(*) FROM sqlite_stat1").getInt() != 0;
  if (!has_statistics) database.exec("DROP TABLE sqlite_stat1");
  database.exec("PRAGMA journal_mode = DELETE");
  return {};
}

Result<void> mark_as_snapshot(const fs::path& file, const ClusterMeta& meta,
                              const std::vector<KeyedOutcome>& outcomes) {
  {
    Connection connection(file, Connection::Access::write);
    store_meta(connection.database(), meta);
    ClusterKeys keys(connection.database());
    for (const KeyedOutcome& outcome : outcomes) keys.keep(outcome, meta.elapsed_us);
    WriteAheadLog log(connection);
    if (auto emptied = log.empty(); !emptied) return emptied;
  }
  return sync_path(file, O_RDONLY);
}

Result<void> adopt_snapshot(const fs::path& source, const fs::path& target,
                            const std::optional<ClusterMeta>& own) {
  link_or_copy(source, target);
  {
    Connection copy(target, Connection::Access::write);
    if (auto sound = check_for_damage(copy.database()); !sound) return sound;
    repair_indexes(copy.database());
    add_missing_columns(copy.database());
    std::optional<ClusterMeta> meta = load_meta(copy.database());
    if (!meta)
      return fail(ErrorCode::corrupt,
                  "The snapshot " + source.string() + " belongs to no cluster.");
    if (own) {
      meta->node_id = own->node_id;
      meta->role = own->role;
    }
    store_meta(copy.database(), *meta);
    WriteAheadLog log(copy);
    if (auto emptied = log.empty(); !emptied) return emptied;
  }
  return sync_path(target, O_RDONLY);
}

}  // namespace quorate
