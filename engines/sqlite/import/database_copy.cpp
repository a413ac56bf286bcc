#include "engines/sqlite/import/database_copy.hpp"

#include <string>
#include <system_error>

#include "base/files/file.hpp"
#include "core/storage/space_reserve.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/import/application_mark.hpp"
#include "engines/sqlite/import/snapshot_file.hpp"
#include "engines/sqlite/schema/schema.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

Result<void> sync_path(const fs::path& path, int flags) {
  if (File(path, flags).sync()) return {};
  return fail(ErrorCode::io_error, "Cannot make " + path.string() +
                                       " durable: " + std::generic_category().message(errno) + ".");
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

}  // namespace

Result<void> rename_durably(const fs::path& from, const fs::path& to) {
  std::error_code error;
  fs::rename(from, to, error);
  if (error) {
    return fail(ErrorCode::io_error, "Cannot rename " + from.string() + " to " + to.string() +
                                         ": " + error.message() + ".");
  }
  return sync_path(fs::absolute(to).parent_path(), O_RDONLY | O_DIRECTORY);
}

Result<void> sync_file(const fs::path& file) {
  return sync_path(file, O_RDONLY);
}

Result<Position> copy_database(const fs::path& source, const fs::path& target,
                               const std::function<Position(const fs::path&)>& write) {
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
  Result<Position> position = guarded([&]() -> Result<Position> { return write(beside); });
  Result<void> placed = position ? sync_file(beside) : fail(position);
  if (placed) placed = rename_durably(beside, target);
  if (placed) return position;
  remove_database(beside);
  return fail(placed);
}

Result<void> check_snapshot_as(const fs::path& source, const fs::path& target,
                               const std::optional<ClusterMeta>& own,
                               const DatabasePolicy& policy) {
  link_or_copy(source, target);
  if (!has_state(target)) throw_damage("it is not a snapshot");
  adopt_snapshot(target, own, policy);
  return sync_file(target);
}

Result<void> make_plain(const fs::path& file) {
  if (is_applications(file)) return leave_write_ahead_log(file);
  Connection connection(file, Connection::Access::write);
  SQLite::Database& database = connection.database();
  if (auto sound = check_for_damage(database); !sound) return sound;
  repair_indexes(database);
  drop_own_tables(database);
  // Release 0.2 has this table even if nobody has asked for it.
  if (database.tableExists("sqlite_stat1") &&
      database.execAndGet("SELECT count(*) FROM sqlite_stat1").getInt() == 0)
    database.exec("DROP TABLE sqlite_stat1");
  database.exec("PRAGMA journal_mode = DELETE");
  return {};
}

}  // namespace quorate
