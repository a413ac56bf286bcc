#include "server/cluster/cluster_files.hpp"

#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>

#include "base/files/disk.hpp"
#include "base/files/durable_directories.hpp"
#include "base/files/file.hpp"
#include "base/util/random_number.hpp"
#include "core/storage/snapshot_files.hpp"
#include "core/storage/unused_path.hpp"
#include "engines/registry.hpp"
#include "server/cluster/database_files.hpp"
#include "server/cluster/file_access.hpp"
#include "server/cluster/node_databases.hpp"
#include "server/cluster/recovery.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

fs::path quarantine_marker(const NodeConfig& node) {
  return node.database + ".quarantined";
}

// Closing a database frees this much, and opening it takes it again: the indexes of SQLite's logs.
// The record keeps that space in between.
constexpr std::size_t kOpeningBytes = 64UL * 1024;

fs::path closed_record(const NodeConfig& node) {
  return node.database + ".closed";
}

// Describes the database's files without reading them. Whatever is done to a file changes the time
// of its last change, which no program can set.
std::string outside_of(const NodeConfig& node) {
  std::string text;
  for (const char* suffix : {"", "-wal", "-state", "-state-wal"}) {
    struct stat file{};
    if (::stat(database_file(node.database, suffix).c_str(), &file) != 0 || file.st_size == 0)
      continue;
    text += std::to_string(file.st_ino) + ' ' + std::to_string(file.st_size) + ' ' +
            std::to_string(file.st_ctim.tv_sec) + '.' + std::to_string(file.st_ctim.tv_nsec) + '\n';
  }
  return text;
}

// Returns whether the database has changed since note_closed().
bool is_altered(const NodeConfig& node) {
  std::ifstream file(closed_record(node), std::ios::binary);
  std::string recorded;
  std::getline(file, recorded, '\0');
  return !recorded.empty() && recorded != outside_of(node);
}

Result<void> create_parent(const fs::path& path) {
  const std::error_code error = create_durable_directories(directory_of(path));
  if (error)
    return fail(ErrorCode::io_error,
                "cannot create " + path.parent_path().string() + ": " + error.message());
  return {};
}

// Adds advice for the operator. Damaged files may hold acknowledged writes, so nothing is thrown
// away without being asked for.
Error with_remedy(Error error) {
  if (error.code == ErrorCode::corrupt) {
    error.message +=
        ". If a majority of the nodes is intact, move this node's database and log away: it joins "
        "again, and fetches everything from the others. If not, run `quorate recover`.";
  }
  return error;
}

}  // namespace

std::string role_of(const NodeConfig& node) {
  return node.preferred_leader ? "master" : "backup";
}

std::string damaged_log_of(const NodeConfig& node) {
  return node.log + ".damaged";
}

std::string new_cluster_id() {
  return to_string(Digest{random_number(), random_number()});
}

namespace {

Result<void> open_log(const NodeConfig& node, NodeFiles& files) {
  auto log = FileLogStore::open(node.log, {.space = files.space});
  if (!log) return std::unexpected(with_remedy(log.error()));
  files.log = std::move(*log);
  auto stored = files.log->load();
  if (!stored) return std::unexpected(with_remedy(stored.error()));
  files.stored = std::move(*stored);
  files.log_identity = files.log->identity();
  return {};
}

// Returns whether entries or votes are missing that other nodes rely on. A database is never ahead
// of an intact log, unless a snapshot is being installed.
bool has_lost_something(const NodeFiles& files) {
  if (files.log->has_lost_end()) return true;
  const bool is_settled = files.meta && files.belongs_to_cluster() && !files.snapshots->completed();
  return is_settled && files.meta->applied.index > files.stored.last_index;
}

// Moves the log aside. A log that has forgotten some of its promises counts as lost: the node
// rejoins as a new instance and votes once it has caught up. What is left of the log is kept next
// to it.
Result<void> set_log_aside(const NodeConfig& node, NodeFiles& files) {
  const fs::path aside = damaged_log_of(node);
  spdlog::error(
      "the log of node {} has lost entries that were durable; what is left of it is kept in {}",
      node.id, aside.string());
  files.log.reset();
  std::error_code error;
  fs::remove_all(aside, error);
  if (!error) fs::rename(node.log, aside, error);
  if (error)
    return fail(ErrorCode::io_error, "cannot move " + node.log + " away: " + error.message());
  return open_log(node, files);
}

Result<void> read_database(const std::string& engine_name, const NodeConfig& node,
                           NodeFiles& files) {
  auto engine = open_engine(engine_name, {.uri = node.database, .activity = node.activity});
  if (!engine) return fail(engine);
  auto meta = (*engine)->read_meta();
  if (!meta) return fail(meta);
  files.engine = std::move(*engine);
  files.meta = std::move(*meta);
  // Only the first one to open the database can tell that it is older than its write-ahead log.
  const Result<void> health = files.engine->check_health();
  if (health || health.error().code != ErrorCode::quarantined || !files.meta) return {};
  spdlog::warn("node {}: {}", node.id, health.error().message);
  return write_quarantine_marker(node, health.error().message);
}

// Returns whether another member has a copy of the content.
bool has_other_copies(const NodeConfig& node, const Membership& membership) {
  return std::ranges::any_of(membership.members, [&](const Member& member) {
    return member.id != node.id && !member.witness;
  });
}

// Returns whether the node has other databases, which it can serve without `main`.
bool has_further_files(const NodeConfig& node) {
  const auto further = list_database_files(node);
  return further && !further->empty();
}

// Returns whether a log that does not open is damaged, rather than of another release, and whether
// other nodes can replace it. Only the database can still tell who they are.
bool can_replace_log(const std::string& engine_name, const NodeConfig& node) {
  const auto lock = system_disk().lock_directory(node.log);
  if (!lock) return false;
  const auto damage = LogSegments::inspect(
      node.log, [](LogOffset, bool, std::string_view) { return Result<void>(); });
  if (!damage || damage->empty()) return false;
  NodeFiles files;
  const bool has_peers =
      node.witness || (fs::exists(node.database) && read_database(engine_name, node, files) &&
                       files.meta && has_other_copies(node, files.meta->membership));
  if (has_peers) spdlog::warn("node {}: {}", node.id, *damage);
  return has_peers;
}

// An empty database would overwrite the state, which is needed if the lost file is put back.
Result<void> set_state_aside(const NodeConfig& node) {
  const std::string state = database_file(node.database, "-state");
  if (!fs::exists(state)) return {};
  const std::string aside = unused_path(state + ".before");
  spdlog::warn("{} is kept as {}. Put it back together with the database.", state, aside);
  for (const char* suffix : {"-wal", ""}) {
    if (!fs::exists(state + suffix)) continue;
    if (auto moved = system_disk().rename(state + suffix, aside + suffix); !moved) return moved;
  }
  return sync_directory(directory_of(aside));
}

// Opens the database, which may be one that Quorate has not used yet. Checking such a database
// reads all of it; `is_checked` avoids doing so twice.
Result<void> open_database(const std::string& engine_name, const NodeConfig& node, NodeFiles& files,
                           bool is_checked) {
  Result<void> opened = read_database(engine_name, node, files);
  if (!opened && opened.error().code == ErrorCode::corrupt &&
      (has_other_copies(node, files.stored.latest_membership()) || has_further_files(node))) {
    if (auto done = set_database_aside(node, opened.error()); !done) return done;
    opened = read_database(engine_name, node, files);
  }
  if (opened && !files.meta && !is_checked) opened = files.engine->check_foreign();
  if (opened) return {};
  const bool is_disk_full = files.space && files.space->free_bytes() == 0;
  return fail(opened.error().code,
              "node " + node.id + " cannot use the database " + node.database + ": " +
                  (is_disk_full ? "Its disk is full." : opened.error().message));
}

}  // namespace

Result<void> set_database_aside(const NodeConfig& node, const Error& damage) {
  const std::string target = link_target(node.database);
  const fs::path aside = unused_path(target + ".damaged");
  const std::string mark = aside.string().substr(target.size());
  spdlog::error("the database of node {} cannot be used, and is kept in {}: {}", node.id,
                aside.string(), damage.message);
  // Move the database first: without it, SQLite ignores a leftover write-ahead log.
  for (const char* suffix : kDatabaseSuffixes) {
    const std::string file = database_file(node.database, suffix);
    if (!fs::exists(file)) continue;
    const std::string kept = std::string(file).insert(file.size() - std::strlen(suffix), mark);
    if (auto moved = system_disk().rename(file, kept); !moved) return moved;
  }
  return sync_directory(directory_of(aside));
}

Result<NodeFiles> open_node_files(const std::string& engine_name, const NodeConfig& node) {
  if (auto allowed = check_writable(node); !allowed) return fail(allowed);
  NodeFiles files;
  // Refuse an unusable database before creating a log next to it.
  const bool is_first_use = !node.witness && fs::exists(node.database) && !fs::exists(node.log);
  if (is_first_use) {
    NodeFiles tried;
    if (auto opened = open_database(engine_name, node, tried, false); !opened) return fail(opened);
  }
  if (auto created = create_parent(node.log); !created) return fail(created);
  files.space = std::make_shared<SpaceReserve>(node.log + ".reserve");
  // Open the log first: its lock also keeps other processes away from the database.
  Result<void> has_log = open_log(node, files);
  if (!has_log && has_log.error().code == ErrorCode::corrupt && can_replace_log(engine_name, node))
    has_log = set_log_aside(node, files);
  if (!has_log) return fail(has_log);
  if (node.witness) {
    const Result<void> settled =
        has_lost_something(files) ? set_log_aside(node, files) : Result<void>{};
    if (!settled) return fail(settled);
    return files;
  }

  if (auto created = create_parent(node.database); !created) return fail(created);
  files.snapshots = open_snapshot_files(node.log);
  files.is_altered = is_altered(node);
  if (!files.is_altered && files.space->is_low()) forget_closed(node);
  const Result<void> opened = open_database(engine_name, node, files, is_first_use);
  // Opening converts the files of an earlier release, and a start opens them more than once.
  if (!files.is_altered && is_altered(node)) forget_closed(node);
  if (!opened) return fail(opened);
  files.quarantined = fs::exists(quarantine_marker(node));
  if (has_lost_something(files)) {
    if (auto done = set_log_aside(node, files); !done) return fail(done);
  }
  return files;
}

Result<void> check_identity(const NodeConfig& node, const NodeFiles& files,
                            const std::string& cluster_id) {
  const auto check = [&](const std::string& what, const std::string& stored,
                         const std::string& configured) -> Result<void> {
    if (stored.empty() || configured.empty() || stored == configured) return {};
    const std::string& path = node.witness ? node.log : node.database;
    return fail(ErrorCode::identity_mismatch,
                "node " + node.id + " (" + path + ") refuses to start: its " + what + " is " +
                    stored + ", the configuration says " + configured + ".");
  };
  const std::string log_cluster = files.cluster_id();
  const std::string& wanted = cluster_id.empty() ? log_cluster : cluster_id;
  if (files.meta) {
    if (auto same = check("cluster id", files.meta->cluster_id, wanted); !same) return same;
    if (auto same = check("node id", files.meta->node_id, node.id); !same) return same;
    if (auto same = check("role", files.meta->role, role_of(node)); !same) return same;
  }
  if (auto same = check("log's cluster id", log_cluster, wanted); !same) return same;
  return check("log's node id", files.log_identity.node, node.id);
}

Result<void> check_no_foreign_data(const NodeConfig& node, const NodeFiles& files,
                                   const std::string& cluster_id) {
  if (files.meta) return {};
  auto empty = files.engine->is_empty();
  if (!empty) return fail(empty);
  if (*empty) return {};
  return fail(ErrorCode::identity_mismatch, "node " + node.id + " (" + node.database +
                                                ") holds data that does not belong to cluster " +
                                                cluster_id + ".");
}

Result<void> initialize_node_files(const NodeConfig& node, NodeFiles& files,
                                   const ClusterAssignment& cluster, Position base) {
  if (files.engine != nullptr) {
    if (base.index == 0) {
      if (auto usable = check_no_foreign_data(node, files, cluster.cluster_id); !usable)
        return usable;
    }
    if (auto moved = set_node_databases_aside(node, files.stored.instance); !moved) return moved;
    // Content written under a log that is now gone is replaced, no matter how recent it is.
    if (files.meta && files.meta->applied.index != 0 && base.index == 0) {
      if (auto marked = write_quarantine_marker(node, "The log is new."); !marked) return marked;
      files.meta->applied = {};
    }
    ClusterMeta meta = files.meta.value_or(ClusterMeta{});
    meta.cluster_id = cluster.cluster_id;
    meta.node_id = node.id;
    meta.role = role_of(node);
    if (!files.meta) meta.mode = cluster.mode;
    if (!files.meta) meta.applied = base;
    meta.membership = cluster.membership;
    if (auto done = files.engine->write_meta(meta); !done) return done;
  }
  if (auto done = files.log->set_identity({.cluster_id = cluster.cluster_id, .node = node.id});
      !done)
    return done;
  return files.log->install(base, cluster.membership);
}

Result<void> replace_lost_database(const NodeConfig& node, NodeFiles& files, ConsistencyMode mode) {
  if (auto usable = check_no_foreign_data(node, files, files.cluster_id()); !usable) return usable;
  const std::string lost = "Node " + node.id + " has lost its database.";
  spdlog::warn("{} It re-syncs from another node, if there is one; see quorate status.", lost);
  if (auto marked = write_quarantine_marker(node, lost); !marked) return marked;
  if (!has_other_copies(node, files.stored.latest_membership())) {
    if (auto kept = set_state_aside(node); !kept) return kept;
  }
  files.quarantined = true;
  files.meta = ClusterMeta{.cluster_id = files.cluster_id(),
                           .node_id = node.id,
                           .role = role_of(node),
                           .mode = mode,
                           .membership = files.stored.membership};
  return files.engine->write_meta(*files.meta);
}

Result<void> write_quarantine_marker(const NodeConfig& node, const std::string& reason) {
  const fs::path path = quarantine_marker(node);
  const auto marker = system_disk().open(path, Disk::Access::start_over);
  if (!marker) return fail(marker);
  if (auto written = (*marker)->write(0, reason + '\n'); !written) return written;
  if (auto synced = (*marker)->sync(); !synced) return synced;
  return sync_directory(directory_of(path));
}

void remove_quarantine_marker(const NodeConfig& node) {
  std::error_code ignored;
  fs::remove(quarantine_marker(node), ignored);
}

MainFiles main_files_of(const std::string& engine_name, const NodeConfig& node,
                        const NodeFiles& started, ConsistencyMode mode) {
  auto open = [=, stored = started.stored,
               identity = started.log_identity](ReplicaOptions& replica) -> Result<void> {
    NodeFiles files;
    files.stored = stored;
    files.log_identity = identity;
    // The members may have changed since the start, so unusable files make way in any case.
    Result<void> done = read_database(engine_name, node, files);
    if (!done && done.error().code == ErrorCode::corrupt) {
      done = set_database_aside(node, done.error());
      if (done) done = read_database(engine_name, node, files);
    }
    if (done) done = check_identity(node, files, identity.cluster_id);
    if (done && !files.meta) done = replace_lost_database(node, files, mode);
    if (!done) return done;
    replica.engine = std::move(files.engine);
    replica.snapshots = open_snapshot_files(node.log);
    replica.repair |= fs::exists(quarantine_marker(node));
    return {};
  };
  auto distrust = [node](const std::string& why) {
    if (why.empty()) return remove_quarantine_marker(node);
    if (fs::exists(quarantine_marker(node))) return;
    if (auto marked = write_quarantine_marker(node, why); !marked)
      spdlog::error("{}", marked.error().message);
  };
  return {.open = std::move(open), .distrust = std::move(distrust)};
}

void note_closed(const NodeConfig& node) {
  if (const std::string now = outside_of(node); !now.empty())
    std::ofstream(closed_record(node), std::ios::binary)
        << now << std::string(kOpeningBytes - now.size(), '\0');
}

void forget_closed(const NodeConfig& node) {
  std::error_code ignored;
  fs::remove(closed_record(node), ignored);
}

}  // namespace quorate
