#include "server/backup/restoring/database_rebuilder.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/files/file.hpp"
#include "core/catalog/database_meta.hpp"
#include "server/backup/format/backup_point.hpp"
#include "server/backup/restoring/database_replay.hpp"
#include "server/cluster/database_files.hpp"
#include "server/cluster/node_databases.hpp"
#include "server/door/row_backup.hpp"

namespace quorate {
namespace {

constexpr const char* kRebuiltEngine = "sqlite";

// Returns the snapshots of `main` from which the log leads to this index, the latest first.
std::vector<BackupSnapshot> main_snapshots_for(const BackupCatalog& files, Index index) {
  std::vector<BackupSnapshot> usable;
  for (const BackupSnapshot& each : std::views::reverse(files.snapshots)) {
    if (each.parts != 0 && each.index <= index && files.reach_from(each.index) >= index)
      usable.push_back(each);
  }
  return usable;
}

// Returns the digest that this snapshot of `main` has at the index, if a name tells it.
std::optional<Digest> digest_at(const BackupCatalog& files, const BackupSnapshot& from,
                                Index index) {
  if (from.index == index) return from.digest;
  for (const BackupLog& log : files.logs) {
    if (log.last == index && log.digest && log.digest != kUnknownDigest) return log.digest;
  }
  return std::nullopt;
}

}  // namespace

DatabaseRebuilder::DatabaseRebuilder(BackupReader& reader, Index index, NodeConfig node,
                                     bool keeps_files)
    : reader_(reader),
      index_(index),
      node_(std::move(node)),
      keeps_files_(keeps_files),
      store_(open_node_databases(kRebuiltEngine, node_)) {}

// Each pass goes back one snapshot, for the databases that are still lacking.
Result<void> DatabaseRebuilder::rebuild(const std::vector<DatabaseRecord>& databases,
                                        const OnRebuilt& on_rebuilt) {
  std::map<DatabaseId, DatabaseRecord> lacking;
  for (const DatabaseRecord& record : databases) lacking.emplace(record.info.id, record);
  const std::vector<BackupSnapshot> mains = main_snapshots_for(reader_.files(), index_);
  const std::vector<BackupManifest> manifests = manifests_for(reader_.files(), index_);
  std::map<DatabaseId, std::string> failures;
  for (std::size_t pass = 0; pass < std::max(mains.size(), manifests.size()); ++pass) {
    Starts starts;
    if (pass < manifests.size()) {
      if (auto added = add_starts(manifests[pass], lacking, starts); !added) return added;
    }
    if (pass < mains.size() && lacking.contains(mains[pass].database)) {
      const BackupSnapshot& snapshot = mains[pass];
      starts[snapshot.database] = {.record = lacking.at(snapshot.database),
                                   .snapshot = snapshot,
                                   .log_after = snapshot.index,
                                   .digest = digest_at(reader_.files(), snapshot, index_)};
    }
    EntrySpool spool(directory_of(node_.database));
    if (auto spooled = spool_log(starts, spool); !spooled) return spooled;
    for (const auto& [id, start] : starts) {
      Result<void> rebuilt = rebuild(start, spool, on_rebuilt);
      if (!rebuilt && !is_lost(rebuilt.error())) return rebuilt;
      if (rebuilt) lacking.erase(id);
      if (!rebuilt) failures.emplace(id, rebuilt.error().message);
      if (!rebuilt) reader_.losses().databases.insert(id);
      if (!rebuilt && damage_.empty()) damage_ = rebuilt.error().message;
      if (rebuilt && keeps_files_) continue;
      if (auto removed = remove(id); !removed) return removed;
    }
    if (lacking.empty()) return {};
  }
  const auto& [id, record] = *lacking.begin();
  const std::string start = "The database " + record.info.name + " cannot be restored. ";
  if (!failures.contains(id))
    return fail(ErrorCode::not_found, start + "The backup has no snapshot from before that point.");
  return fail(ErrorCode::corrupt,
              start + failures.at(id) + " No older snapshot can take its place.");
}

Result<void> DatabaseRebuilder::add_starts(const BackupManifest& manifest,
                                           const std::map<DatabaseId, DatabaseRecord>& lacking,
                                           Starts& starts) {
  Result<ManifestContent> content = reader_.read(manifest);
  if (!content && !is_lost(content.error())) return fail(content);
  if (!content) {
    if (damage_.empty()) damage_ = content.error().message;
    return {};
  }
  // No manifest has a snapshot of `main`, which does not mean that it is empty.
  content->snapshots[kMainDatabase] = {};
  for (const auto& [id, record] : lacking) {
    Start start{.record = record, .log_after = std::max(manifest.log_after, record.created.index)};
    if (const auto found = content->snapshots.find(id); found != content->snapshots.end()) {
      if (found->second.parts == 0 || lost_.contains(name_of_part(found->second, 1))) continue;
      start.snapshot = found->second;
    }
    starts.emplace(id, std::move(start));
  }
  return {};
}

Result<void> DatabaseRebuilder::spool_log(const Starts& starts, EntrySpool& spool) {
  Index last = index_;
  for (const auto& [id, start] : starts) {
    last = std::min(last, start.log_after);
    reader_.expect(start.snapshot ? start.snapshot->parts : 0);
  }
  if (last == index_) return {};
  std::vector<BackupLog> logs = reader_.files().logs_after(last);
  std::erase_if(logs, [this](const BackupLog& log) { return log.first > index_; });
  reader_.expect(logs.size());
  const auto take = [&](const Entry& entry) -> Result<bool> {
    last = entry.index;
    const auto start = starts.find(entry.database);
    if (start != starts.end() && entry.index > start->second.log_after) {
      if (auto added = spool.add(entry); !added) return fail(added);
    }
    return entry.index < index_;
  };
  Result<void> read = reader_.read(logs, last, take);
  if (read && last != index_) read = fail(ErrorCode::corrupt, "The backup's log has a gap.");
  if (!read && is_lost(read.error()))
    read.error().message += " Its log can be read up to index " + std::to_string(last) + ".";
  return read;
}

Result<void> DatabaseRebuilder::rebuild(const Start& start, EntrySpool& spool,
                                        const OnRebuilt& on_rebuilt) {
  const DatabaseId id = start.record.info.id;
  Result<OpenedDatabase> database = open_at(start, spool);
  if (!database && start.snapshot && is_lost(database.error()))
    lost_.insert(name_of_part(*start.snapshot, 1));
  if (!database) return fail(database);
  {
    DatabaseReplay replay(*database, id);
    const auto take = [&](std::span<const Entry> entries) -> Result<void> {
      // The pages are in the WAL first, and a restored file is copied.
      if (auto room = check_room_to_restore(directory_of(node_.database), 2 * bytes_of(entries));
          !room)
        return room;
      if (auto wanted = reader_.check_wanted(); !wanted) return wanted;
      for (const Entry& entry : entries) {
        if (auto added = replay.add(entry); !added) return added;
      }
      return {};
    };
    if (auto drained = spool.drain(id, take); !drained) return drained;
  }
  if (start.digest && start.digest != database->engine->get_digest()) {
    return fail(ErrorCode::corrupt,
                "What was restored differs from what the cluster had at index " +
                    std::to_string(index_) + ".");
  }
  is_confirmed_ |= start.digest.has_value();
  return on_rebuilt(id, *database->engine);
}

Result<OpenedDatabase> DatabaseRebuilder::open_at(const Start& start, EntrySpool& spool) {
  const std::filesystem::path path = node_.database + ".download";
  std::optional<Digest> digest;
  if (start.snapshot) {
    if (auto read = download(*start.snapshot, path); !read) return fail(read);
    const Result<bool> is_converted = convert(*start.snapshot, path, spool);
    if (!is_converted) return fail(is_converted);
    if (!*is_converted) digest = start.snapshot->digest;
  }
  Result<OpenedDatabase> database = store_->open(start.record.info.id);
  if (!database) return database;
  ReplicatedEngine& engine = *database->engine;
  // A snapshot replaces all but the node's name and role.
  Result<void> done =
      engine.write_meta(first_meta(reader_.files().cluster_id, node_.id, start.record));
  if (done && start.snapshot) done = engine.restore(path);
  // It may have become the database's own file.
  std::error_code ignored;
  std::filesystem::remove(path, ignored);
  if (!done) return fail(done);
  if (!start.snapshot || !digest || engine.get_digest() == *digest) return database;
  return fail(ErrorCode::corrupt,
              "The file " + name_of_part(*start.snapshot, 1) + " belongs to another snapshot.");
}

// The entries that the door leaves go back into the spool.
Result<bool> DatabaseRebuilder::convert(const BackupSnapshot& snapshot,
                                        const std::filesystem::path& path, EntrySpool& spool) {
  return door::convert_row_snapshot(path, snapshot.digest, [&](const door::TakeRows& take) {
    return spool.drain(snapshot.database, [&](std::span<const Entry> entries) -> Result<void> {
      if (auto wanted = reader_.check_wanted(); !wanted) return wanted;
      for (const Entry& entry : entries) {
        const Result<bool> is_taken = take(entry);
        if (!is_taken) return fail(is_taken);
        if (auto added = *is_taken ? Result<void>() : spool.add(entry); !added) return added;
      }
      return {};
    });
  });
}

Result<void> DatabaseRebuilder::remove(DatabaseId id) {
  for (const char* suffix : kDatabaseSuffixes) {
    if (auto removed = system_disk().remove(with_suffix(database_path_of(node_, id), suffix));
        !removed)
      return removed;
  }
  return store_->remove(id);
}

Result<void> DatabaseRebuilder::download(const BackupSnapshot& snapshot,
                                         const std::filesystem::path& path) {
  auto file = system_disk().open(path, Disk::Access::start_over);
  if (!file) return fail(file);
  std::uint64_t size = 0;
  for (std::uint64_t part = 1; part <= snapshot.parts; ++part) {
    const Result<std::string> bytes = reader_.read(name_of_part(snapshot, part));
    if (!bytes) return fail(bytes);
    if (auto room = check_room_to_restore(directory_of(path), bytes->size()); !room) return room;
    if (auto written = (*file)->write(size, *bytes); !written) return written;
    size += bytes->size();
  }
  return (*file)->sync();
}

}  // namespace quorate
