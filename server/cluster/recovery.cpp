#include "server/cluster/recovery.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <memory>
#include <utility>

#include "base/files/durable_directories.hpp"
#include "base/files/file.hpp"
#include "core/storage/lost_accounts.hpp"
#include "engines/registry.hpp"
#include "server/cluster/cluster_files.hpp"
#include "server/cluster/database_files.hpp"
#include "server/cluster/file_access.hpp"
#include "server/cluster/former_catalog.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

// The only engine that keeps files.
constexpr const char* kEngine = "sqlite";

// Suffixes of a node's files, appended to the name of its log.
constexpr std::array kLogFiles{"",
                               ".damaged",
                               ".lent",
                               ".incoming",
                               ".incoming-info",
                               ".snapshot",
                               ".replacement",
                               ".replacement-snapshot"};

fs::path recovered_log(const NodeConfig& node) {
  return node.log + ".recovered";
}

Result<void> move_to_free_path(const fs::path& from, const fs::path& to) {
  if (fs::exists(to))
    return fail(ErrorCode::io_error, to.string() + " exists already. Move it away.");
  std::error_code error;
  fs::rename(from, to, error);
  if (error) {
    return fail(ErrorCode::io_error,
                "cannot rename " + from.string() + " to " + to.string() + ": " + error.message());
  }
  if (auto synced = sync_directory(directory_of(to)); !synced) return synced;
  return sync_directory(directory_of(from));
}

// Returns what the kept node was in the former cluster if it ran in a process of its own, else
// null. Such a node keeps its id. Nodes that share a process are named after their position in the
// options, which may have changed.
const Member* former_process(const LocalCopy& copy) {
  const Member* before = copy.meta.membership.find(copy.meta.node_id);
  return before != nullptr && !before->peer.empty() ? before : nullptr;
}

Member only_member(const LocalCopy& copy, Instance instance) {
  const Member* before = former_process(copy);
  if (before == nullptr)
    return {.id = copy.node.id,
            .instance = instance,
            .preferred = copy.node.preferred_leader,
            .peer = {}};
  return {
      .id = before->id, .instance = instance, .preferred = before->preferred, .peer = before->peer};
}

// Moves those of the files that exist into the directory.
Result<void> set_aside(const fs::path& directory, const std::vector<fs::path>& files) {
  for (const fs::path& file : files) {
    if (!fs::exists(file)) continue;
    if (const std::error_code error = create_durable_directories(directory))
      return fail(ErrorCode::io_error,
                  "cannot create " + directory.string() + ": " + error.message());
    if (auto moved = move_to_free_path(file, directory / file.filename()); !moved) return moved;
  }
  return {};
}

bool is_on_disk_of_parent(const fs::path& directory) {
  struct stat own{};
  struct stat parent{};
  return ::stat(directory.c_str(), &own) == 0 &&
         ::stat(directory_of(directory).c_str(), &parent) == 0 && own.st_dev == parent.st_dev;
}

std::vector<fs::path> files_of(const NodeConfig& node) {
  std::vector<fs::path> files;
  // The database comes after the log's files but before its own write-ahead log: it must never be
  // in place without it.
  for (const char* suffix : kLogFiles) files.emplace_back(node.log + suffix);
  files.push_back(catalog_file_of(node));
  // On another disk, the files are set aside when the node joins.
  if (const fs::path further = databases_directory_of(node); is_on_disk_of_parent(further))
    files.push_back(further);
  for (const char* suffix : kDatabaseSuffixes)
    files.push_back(database_file(node.database, suffix));
  files.emplace_back(node.database + ".quarantined");
  return files;
}

Result<void> rename_database(const LocalCopy& kept, const LogIdentity& identity,
                             const Membership& membership) {
  auto engine = open_engine(kEngine, {.uri = kept.node.database});
  if (!engine) return fail(engine);
  auto meta = (*engine)->read_meta();
  if (!meta) return fail(meta);
  if (!*meta)
    return fail(ErrorCode::corrupt, kept.node.database + " has no _cluster_meta any more");
  ClusterMeta next = std::move(**meta);
  next.cluster_id = identity.cluster_id;
  next.node_id = identity.node;
  next.role = membership.members.front().preferred ? "master" : "backup";
  next.membership = membership;
  return (*engine)->write_meta(next);
}

Result<void> trust_kept_main(const LocalCopy& kept, EngineReplica& engine) {
  auto log = FormerLog::open(kept.log_directory);
  const auto former = log ? read_former_catalog(kept.node, kept.meta.cluster_id, *log) : fail(log);
  // Without the rest of the log, the catalog may still have a user who was removed.
  if (!former || !former->catalog.knows_cluster() ||
      former->reach < std::max(log->end().index, kept.meta.applied.index))
    return engine.trust_content();
  const ClusterRecord& cluster = former->catalog.cluster();
  return trust_with_accounts(engine, &EngineReplica::trust_content, &cluster.accounts,
                             cluster.membership);
}

}  // namespace

bool is_being_recovered(const NodeConfig& node) {
  return !node.witness && fs::exists(recovered_log(node));
}

Result<void> check_none_is_being_recovered(const std::vector<NodeConfig>& nodes) {
  for (const NodeConfig& node : nodes) {
    std::error_code unknown;
    if (fs::exists(recovered_log(node), unknown) || !unknown) continue;
    if (auto allowed = check_writable(node); !allowed) return allowed;
  }
  const auto found = std::ranges::find_if(nodes, is_being_recovered);
  if (found == nodes.end()) return {};
  return fail(ErrorCode::identity_mismatch,
              "`quorate recover` was interrupted while it made " + found->database +
                  " the copy to continue with. Finish it: run it again with --keep " +
                  found->database + ".");
}

Result<void> begin_recovery(const LocalCopy& kept, const std::string& cluster_id) {
  {
    auto engine = open_engine(kEngine, {.uri = kept.node.database});
    if (!engine) return fail(engine);
    // If its state is lost, the copy may be unusable. That must be known before anything is moved.
    if (!(*engine)->check_health()) {
      if (auto trusted = trust_kept_main(kept, **engine); !trusted) return trusted;
    }
    // The new log starts at the database's position, which must therefore survive a power failure.
    if (auto durable = (*engine)->flush(); !durable) return fail(durable);
  }
  const fs::path directory = kept.node.log + ".new";
  std::error_code ignored;
  fs::remove_all(directory, ignored);
  const auto write_log = [&]() -> Result<void> {
    auto log = FileLogStore::open(directory);
    if (!log) return fail(log);
    const Member member = only_member(kept, (*log)->load()->instance);
    const LogIdentity identity{.cluster_id = cluster_id, .node = member.id};
    if (auto done = (*log)->set_identity(identity); !done) return done;
    const Membership membership{
        .members = {member}, .format = kNewestFormat, .settings = kept.meta.membership.settings};
    return (*log)->install(kept.meta.applied, membership);
  };
  const Result<void> written = write_log();
  if (written) return move_to_free_path(directory, recovered_log(kept.node));
  // It may have filled the disk.
  fs::remove_all(directory, ignored);
  return written;
}

Result<RecoveryLosses> trust_recovered_copy(const LocalCopy& kept, const RecoveryChoices& choices) {
  const auto log = FileLogStore::open(recovered_log(kept.node));
  return log ? recover_databases(kept, choices, **log) : fail(log);
}

Result<Recovered> finish_recovery(const LocalCopy& kept, const std::vector<LocalCopy>& copies) {
  auto log = FileLogStore::open(recovered_log(kept.node));
  if (!log) return fail(log);
  const auto stored = (*log)->load();
  if (!stored) return fail(stored);
  const LogIdentity identity = (*log)->identity();
  Recovered recovered{.cluster_id = identity.cluster_id, .node = identity.node, .set_aside = {}};
  const auto move_beside = [&](const std::string& database, const std::vector<fs::path>& files) {
    const std::string directory = database + ".before-" + to_text(stored->instance);
    auto moved = set_aside(directory, files);
    if (moved && fs::exists(directory)) recovered.set_aside.push_back(directory);
    return moved;
  };
  // A link stays in place, and its target may be on another disk.
  const auto move_away = [&](const NodeConfig& node, std::vector<fs::path> files) {
    const std::string target = link_target(node.database);
    if (target == node.database) return move_beside(target, files);
    std::vector<fs::path> linked;
    for (const char* suffix : {"", "-wal", "-shm"}) {
      if (std::erase(files, fs::path(target + suffix)) != 0) linked.emplace_back(target + suffix);
    }
    const auto moved = move_beside(node.database, files);
    return moved ? move_beside(target, linked) : moved;
  };
  for (const LocalCopy& copy : copies) {
    if (copy.node.database == kept.node.database) continue;
    if (auto moved = move_away(copy.node, files_of(copy.node)); !moved) return fail(moved);
  }
  if (auto renamed = rename_database(kept, identity, stored->membership); !renamed)
    return fail(renamed);
  remove_quarantine_marker(kept.node);
  if (auto moved = move_away(kept.node, {kept.node.log}); !moved) return fail(moved);
  log->reset();
  if (auto done = move_to_free_path(recovered_log(kept.node), kept.node.log); !done)
    return fail(done);
  return recovered;
}

}  // namespace quorate
