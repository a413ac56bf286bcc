#include "server/backup/restoring/backup_restore.hpp"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <thread>
#include <utility>

#include "core/cluster/database_info.hpp"
#include "core/storage/disk.hpp"
#include "core/storage/file.hpp"
#include "core/storage/file_log_store.hpp"
#include "core/storage/space_reserve.hpp"
#include "core/util/random_number.hpp"
#include "core/wire/batch_codec.hpp"
#include "engines/registry.hpp"
#include "server/backup/format/clock_check.hpp"
#include "server/backup/restoring/database_restore.hpp"
#include "server/cluster/database_files.hpp"
#include "server/cluster/embedded_cluster.hpp"
#include "server/cluster/node_databases.hpp"
#include "server/cluster/recovery.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

constexpr const char* kEngine = "sqlite";
constexpr std::chrono::minutes kStartTime{60};
constexpr std::chrono::milliseconds kPause{50};
// How long a node that is out of space gets to make some.
constexpr std::chrono::seconds kFreeingTime{3};
constexpr const char* kGetSnapshot =
    " If the cluster still exists, restart its leader to get a new snapshot.";

// Whether the entry continues a file whose beginning came before the snapshot.
Result<bool> continues_file(const Entry& entry, bool has_beginning) {
  if (has_beginning || entry.kind != EntryKind::restore) return false;
  const auto record = decode_restore(*entry.payload);
  if (!record) return fail(record);
  return record->end.has_value() || record->offset != 0;
}

class Restoring {
 public:
  Restoring(BackupStore& store, const BackupCatalog& catalog, const OnRead& on_read)
      : store_(store), catalog_(catalog), on_read_(on_read) {}

  Result<RestoredNode> run(const BackupMoment& moment, const NodeConfig& node) {
    BackupReader reader(store_, catalog_);
    if (auto certain = check_time_is_unambiguous(reader, moment); !certain) return fail(certain);
    RestoredNode restored{.cluster_id = to_text(random_number())};
    const Result<void> read = read_moment(moment, node, restored);
    if (read) return restored;
    if (restored.damage.empty() || read.error().code != ErrorCode::not_found) return fail(read);
    return fail(ErrorCode::corrupt,
                restored.damage + " No older snapshot can take its place." + kGetSnapshot);
  }

 private:
  // Begins with the latest snapshot that can be used.
  Result<void> read_moment(const BackupMoment& moment, const NodeConfig& node,
                           RestoredNode& restored) {
    for (const BackupSnapshot& snapshot : std::views::reverse(catalog_.snapshots)) {
      if (!moment.includes(snapshot.index, snapshot.time_ms)) continue;
      const std::vector<BackupLog> logs = catalog_.logs_after(snapshot);
      // The names show many a gap, before anything is downloaded.
      restored.index = logs.empty() ? snapshot.index : logs.back().last;
      if (!moment.time_ms) {
        if (auto known = check_end(moment, snapshot, logs, restored); !known) return known;
      }
      total_ = done_ + snapshot.parts + logs.size();
      if (auto content = put_content(snapshot, node); !content) {
        if (!is_lost(content.error())) return content;
        if (restored.damage.empty()) restored.damage = content.error().message;
        continue;
      }
      if (auto begun = begin_restored_cluster(node, restored.cluster_id); !begun) return begun;
      restored.index = snapshot.index;
      restored.digest = snapshot.digest;
      const Result<bool> is_whole = put_log(logs, moment, node, restored);
      if (!is_whole) return fail(is_whole);
      // Otherwise this one was made while a client replaced the content.
      if (*is_whole) return check_end(moment, snapshot, logs, restored);
    }
    return fail(too_early());
  }

  Error too_early() const {
    if (catalog_.snapshots.empty())
      return {.code = ErrorCode::not_found, .message = "There is no snapshot."};
    const BackupSnapshot& first = catalog_.snapshots.front();
    return {
        .code = ErrorCode::not_found,
        .message = "The backup begins later, at " + place_text(first.index, first.time_ms) + "."};
  }

  // Finds the digest of what is restored, and whether the backup reaches the moment.
  Result<void> check_end(const BackupMoment& moment, const BackupSnapshot& snapshot,
                         const std::vector<BackupLog>& logs, RestoredNode& restored) const {
    const std::optional<Digest> known = digest_at(catalog_, restored.index);
    if (known || restored.index != snapshot.index) restored.digest = known;
    const Result<bool> is_after_end =
        check_reach(catalog_, moment,
                    {.end = logs.empty() ? snapshot.index : logs.back().last,
                     .end_ms = logs.empty() ? snapshot.time_ms : logs.back().time_ms,
                     .restored = restored.index});
    if (!is_after_end) return fail(is_after_end);
    restored.is_after_end = *is_after_end;
    return {};
  }

  Result<std::string> read(const std::string& name) {
    if (on_read_) on_read_(++done_, total_);
    return read_file(store_, catalog_, name);
  }

  Result<void> put_content(const BackupSnapshot& snapshot, const NodeConfig& node) {
    // The node has a directory of its own, with what a later snapshot has left.
    std::error_code ignored;
    for (const auto& left : fs::directory_iterator(directory_of(node.database), ignored))
      fs::remove_all(left.path(), ignored);
    const fs::path file = node.database + ".snapshot";
    {
      auto output = system_disk().open(file, Disk::Access::start_over);
      if (!output) return fail(output);
      std::uint64_t size = 0;
      for (std::uint64_t part = 1; part <= snapshot.parts; ++part) {
        const Result<std::string> bytes = read(name_of_part(snapshot, part));
        if (!bytes) return fail(bytes);
        if (auto written = (*output)->write(size, *bytes); !written) return written;
        size += bytes->size();
      }
      if (auto synced = (*output)->sync(); !synced) return synced;
    }
    auto engine = open_engine(kEngine, {.uri = node.database});
    if (!engine) return fail(engine);
    // Its name and role; the rest comes with the snapshot.
    const ClusterMeta own{.cluster_id = catalog_.cluster_id, .node_id = node.id, .role = "master"};
    if (auto written = (*engine)->write_meta(own); !written) return written;
    const Result<void> restored = (*engine)->restore(file);
    fs::remove(file, ignored);
    return restored;
  }

  // Writes the entries to the node's log, file by file. Returns false if the snapshot lacks a part
  // of what they need.
  Result<bool> put_log(const std::vector<BackupLog>& logs, const BackupMoment& moment,
                       const NodeConfig& node, RestoredNode& restored) {
    const auto target = FileLogStore::open(node.log);
    if (!target) return fail(target);
    bool has_beginning = false;
    bool is_reached = false;
    for (const BackupLog& part : logs) {
      if (is_reached || moment.index == restored.index) break;
      Result<std::string> bytes = read(name_of(part));
      if (!bytes && is_lost(bytes.error()))
        bytes.error().message += " --to " + std::to_string(restored.index) +
                                 " restores what came before it." + kGetSnapshot;
      if (!bytes) return fail(bytes);
      Result<LogFrame> frame = decode_log_frame(0, *bytes);
      if (!frame) return fail(frame);
      RescuedLog log;
      for (Entry& entry : frame->entries) {
        if (entry.index <= restored.index) continue;
        const Result<bool> later = is_later(entry, moment);
        if (!later) return fail(later);
        is_reached = *later;
        if (is_reached) break;
        const Result<bool> is_cut = continues_file(entry, has_beginning);
        if (!is_cut) return fail(is_cut);
        if (*is_cut) return false;
        has_beginning = has_beginning || entry.kind == EntryKind::restore;
        restored.index = entry.index;
        log.last = entry.position();
        log.entries.push_back(std::move(entry));
      }
      if (log.entries.empty()) continue;
      if (auto copied = copy_entries(log, **target); !copied) return fail(copied);
    }
    return true;
  }

  BackupStore& store_;
  const BackupCatalog& catalog_;
  const OnRead& on_read_;
  std::uint64_t done_ = 0;
  std::uint64_t total_ = 0;
};

// Starts the node, which applies its log, and compares what comes of it with what the cluster had.
Result<void> apply_log(const NodeConfig& node, const RestoredNode& restored) {
  ClusterConfig config;
  config.nodes = {node};
  config.keeps_format = true;
  auto cluster = EmbeddedCluster::open(config);
  if (!cluster) return fail(cluster);
  const auto latest = std::chrono::steady_clock::now() + kStartTime;
  auto moved_at = std::chrono::steady_clock::now();
  Index applied = 0;
  for (auto now = moved_at; now < latest; now = std::chrono::steady_clock::now()) {
    const ClusterStatus status = (*cluster)->cluster().known_status();
    const NodeStatus own = status.nodes.empty() ? NodeStatus() : status.nodes.front();
    if (own.state == "failed" || own.state == "quarantined")
      return fail(ErrorCode::corrupt, "What was restored cannot be used: " + own.detail);
    if (own.applied_index >= restored.index) {
      if (!restored.digest || own.digest == to_string(*restored.digest)) return {};
      return fail(ErrorCode::corrupt,
                  "What was restored differs from what the cluster had at index " +
                      std::to_string(restored.index) + ".");
    }
    const bool is_held_up = own.state == "catching_up" && !own.detail.empty();
    if (std::exchange(applied, own.applied_index) != own.applied_index || !is_held_up)
      moved_at = now;
    if (now - moved_at > kFreeingTime)
      return fail(ErrorCode::disk_full, "There is no room for the changes after the snapshot.");
    std::this_thread::sleep_for(kPause);
  }
  return fail(ErrorCode::deadline_exceeded, "What was restored did not start in time.");
}

// Lets a node apply the log, which only works for `main` alone.
Result<RestoredNode> restore_main(Restoring restoring, const BackupMoment& moment,
                                  const NodeConfig& node) {
  Result<RestoredNode> restored = restoring.run(moment, node);
  if (!restored) return restored;
  const Result<void> applied = apply_log(node, *restored);
  return applied ? restored : fail(applied);
}

bool is_main_alone(const BackupCatalog& catalog, const std::string& database) {
  return !catalog.has_databases() && (database.empty() || database == kMainName);
}

// Restores into a new folder, and removes it again with what `restore` has left there.
Result<RestoredNode> restore_in(
    const fs::path& folder, const std::function<Result<RestoredNode>(const NodeConfig&)>& restore) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error)
    return fail(ErrorCode::io_error,
                "Cannot create " + folder.string() + ": " + error.message() + ".");
  Result<RestoredNode> restored = restore(restored_node_in(folder));
  // SQLite often reports no more than an I/O error.
  if (!restored && is_database_failure(restored.error().code) &&
      (restored.error().code == ErrorCode::disk_full ||
       fs::space(folder, error).available < SpaceReserve::kPlentyBytes)) {
    restored.error().message += " The disk of " + directory_of(folder).string() +
                                " is nearly full. Free some space, or use another disk.";
  }
  fs::remove_all(folder, error);
  return restored;
}

// The log comes first, because a directory does not replace that of another restore. The database
// comes last, because it tells that the restore has succeeded.
Result<void> move_files(const NodeConfig& from, const NodeConfig& to) {
  // A restore takes long, and a program may have opened the path meanwhile.
  if (auto vacant = check_vacant(to); !vacant) return vacant;
  std::error_code error;
  if (fs::exists(from.log)) fs::rename(from.log, to.log, error);
  for (const auto path_of : {databases_directory_of, catalog_file_of}) {
    if (!error && fs::exists(path_of(from))) fs::rename(path_of(from), path_of(to), error);
  }
  for (const char* suffix : std::views::reverse(kDatabaseSuffixes)) {
    if (!error && fs::exists(from.database + suffix))
      fs::rename(from.database + suffix, to.database + suffix, error);
  }
  if (!error) return sync_directory(directory_of(to.database));
  return fail(ErrorCode::io_error, "Cannot create " + to.database + ": " + error.message() + ".");
}

}  // namespace

Result<void> check_vacant(const NodeConfig& node) {
  const std::string& database = node.database;
  for (const std::string& file :
       {database, database + "-wal", database + "-journal", database + "-state",
        database + "-state-wal", database + "-state-journal", database + ".quarantined",
        database + ".beginning", node.log, node.log + ".snapshot", node.log + ".recovered",
        catalog_file_of(node).string(), databases_directory_of(node).string()}) {
    if (std::error_code absent; fs::exists(fs::symlink_status(file, absent))) {
      return fail(ErrorCode::precondition_failed,
                  file + " exists. Give a path where there is nothing yet.");
    }
  }
  return {};
}

Result<RestoredNode> restore_node(BackupStore& store, const BackupCatalog& catalog,
                                  const BackupMoment& moment, const std::string& database,
                                  const NodeConfig& node, const OnRead& on_read) {
  const fs::path folder = node.database + ".restoring-" + to_text(random_number());
  return restore_in(folder, [&](const NodeConfig& made) -> Result<RestoredNode> {
    BackupReader reader(store, catalog, on_read);
    Result<RestoredNode> restored = is_main_alone(catalog, database)
                                        ? restore_main({store, catalog, on_read}, moment, made)
                                        : restore_databases(reader, moment, database, made);
    if (!restored) return restored;
    const Result<void> moved = move_files(made, node);
    return moved ? restored : fail(moved);
  });
}

Result<RestoredNode> verify_backup(BackupStore& store, const BackupCatalog& catalog,
                                   const BackupMoment& moment, const std::string& database,
                                   const std::string& directory, const OnRead& on_read) {
  const fs::path folder = fs::path(directory) / ("quorate-verify-" + to_text(random_number()));
  return restore_in(folder, [&](const NodeConfig& made) {
    BackupReader reader(store, catalog, on_read);
    return is_main_alone(catalog, database) ? restore_main({store, catalog, on_read}, moment, made)
                                            : verify_databases(reader, moment, database, made);
  });
}

}  // namespace quorate
