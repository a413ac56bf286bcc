#include "server/door/sql/former_restore.hpp"

#include <SQLiteCpp/Column.h>
#include <sqlite3.h>

#include "base/files/disk.hpp"
#include "base/files/file.hpp"
#include "base/files/links.hpp"
#include "base/util/running_digest.hpp"
#include "core/cluster/membership.hpp"
#include "server/door/sql/sql_runner.hpp"

namespace quorate::door {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kRestoreReadBytes = 1024UL * 1024;
// A restore keeps its own outcome under a key for this long.
constexpr std::int64_t kKeepOutcomeUs = 3'600'000'000;

fs::path replacement_of(const NodeConfig& node) {
  return node.log + ".replacement";
}

void remove_companions(const fs::path& database) {
  for (const char* suffix : {"-wal", "-shm", "-journal"}) fs::remove(with_suffix(database, suffix));
}

// `to` may be another name of `from`, so it is removed and not overwritten.
void copy_afresh(const fs::path& from, const fs::path& to) {
  fs::remove(to);
  remove_companions(to);
  fs::copy_file(from, to);
}

Result<void> move_durably(const fs::path& from, const fs::path& to) {
  if (!File(from, O_RDWR).sync()) return file_error("write", from);
  if (auto moved = system_disk().rename(from, to); !moved) return moved;
  return sync_directory(directory_of(to));
}

Result<void> write_chunk(const fs::path& path, const RestoreStep& chunk) {
  const auto file =
      system_disk().open(path, chunk.offset == 0 ? Disk::Access::start_over : Disk::Access::write);
  if (!file) return fail(file);
  // This node has missed the start of the file. The last entry finds that out.
  if (chunk.offset > fs::file_size(path)) return {};
  if (auto written = (*file)->write(chunk.offset, chunk.bytes); !written) return written;
  if (auto synced = (*file)->sync(); !synced) return synced;
  return sync_directory(directory_of(path));
}

Result<void> check_whole(const fs::path& path, const RestoreStep& end) {
  if (system_disk().size_of(path) == end.total_bytes) {
    const File file(path, O_RDONLY);
    RunningDigest digest;
    for (std::string bytes; digest.size() < end.total_bytes;) {
      if (!read_at(file, digest.size(), kRestoreReadBytes, bytes) || bytes.empty())
        return file_error("read", path);
      digest.add(bytes.data(), bytes.size());
    }
    if (digest.digest() == end.digest) return {};
  }
  return fail(ErrorCode::corrupt, "it restores a file that this node has not received");
}

// Returns false if 0.1 refuses the file.
bool adopt(const fs::path& file, const RestoreStep& end, const MetaRow& meta) {
  // SQLite takes a file of a few bytes for an empty database.
  constexpr std::uint64_t kSmallestPageBytes = 512;
  if (end.total_bytes < kSmallestPageBytes) return false;
  try {
    SqlRunner connection(file);
    SQLite::Database& database = connection.database();
    // The SQLite of 0.1 may be too old to look into virtual tables, so they do not count.
    const std::string verdict = database.execAndGet("PRAGMA quick_check(1)").getString();
    if (verdict != "ok" && !verdict.contains("inverted index") && !verdict.contains("RTree"))
      return false;
    database.exec("PRAGMA journal_mode = WAL");
    create_tables(database);
    constexpr const char* kReservedNames =
        "SELECT count(*) FROM sqlite_schema AS s LEFT JOIN pragma_foreign_key_list(s.name) AS k "
        "WHERE lower(k.\"table\") GLOB '_cluster_*' OR (lower(s.name) GLOB '_cluster_*' AND "
        "s.tbl_name NOT IN ('_cluster_meta', '_cluster_keys'))";
    if (database.execAndGet(kReservedNames).getInt() > 0) return false;
    store_row(database, meta);
    const IdempotencyKey key{.key = "_restore " + to_string(end.token),
                             .request = end.digest,
                             .keep_us = kKeepOutcomeUs};
    const WriteReceipt receipt{.index = meta.applied.index,
                               .term = meta.applied.term,
                               .mode = parse_mode(meta.mode).value_or(ConsistencyMode::quorum)};
    ClusterKeys(database).keep(former_outcome(key, receipt), meta.clock_us);
    database.exec("PRAGMA wal_checkpoint(TRUNCATE)");
    return true;
  } catch (const SQLite::Exception& error) {
    if (error.getErrorCode() % 256 == SQLITE_CORRUPT || error.getErrorCode() == SQLITE_NOTADB)
      return false;
    throw;
  }
}

}  // namespace

Result<bool> apply_restore_step(const NodeConfig& node, const RestoreStep& step, MetaRow meta) {
  const fs::path received = replacement_of(node);
  if (!step.is_end) {
    if (auto written = write_chunk(received, step); !written) return fail(written);
    return false;
  }
  if (auto whole = check_whole(received, step); !whole) return fail(whole);
  const fs::path prepared = with_suffix(received, "-snapshot");
  copy_afresh(received, prepared);
  meta.digest = to_string(chain(parse_digest(meta.digest), step.digest));
  if (!adopt(prepared, step, meta)) {
    fs::remove(prepared);
    return false;
  }
  if (auto moved = move_durably(prepared, snapshot_of(node)); !moved) return fail(moved);
  return true;
}

Result<void> install_snapshot(const NodeConfig& node) {
  const fs::path database = link_target(node.database);
  const fs::path next = with_suffix(database, ".restore");
  copy_afresh(snapshot_of(node), next);
  {
    SqlRunner connection(next);
    MetaRow meta = load_row(connection.database());
    const Membership membership = parse_membership(meta.membership).value_or(Membership{});
    const Member* self = membership.find(node.id);
    meta.node_id = node.id;
    meta.role = (self != nullptr ? self->preferred : node.preferred_leader) ? "master" : "backup";
    store_row(connection.database(), meta);
    connection.database().exec("PRAGMA wal_checkpoint(TRUNCATE)");
  }
  // SQLite would apply the former database's write-ahead log to the new one.
  remove_companions(database);
  if (auto synced = sync_directory(directory_of(database)); !synced) return synced;
  if (auto moved = move_durably(next, database); !moved) return moved;
  fs::remove(replacement_of(node));
  fs::remove(snapshot_of(node));
  return sync_directory(directory_of(snapshot_of(node)));
}

}  // namespace quorate::door
