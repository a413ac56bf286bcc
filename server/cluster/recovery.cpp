#include "server/cluster/recovery.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <memory>
#include <span>
#include <utility>

#include "core/cluster/database_info.hpp"
#include "core/replica/log_replay.hpp"
#include "core/storage/durable_directories.hpp"
#include "core/storage/file.hpp"
#include "engines/registry.hpp"
#include "server/cluster/cluster_files.hpp"
#include "server/cluster/database_files.hpp"
#include "server/cluster/file_access.hpp"
#include "server/cluster/node_databases.hpp"
#include "server/cluster/offline_replay.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

// Log entries are written in batches of this size.
constexpr std::size_t kWriteBytes = 8UL * 1024 * 1024;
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

Result<void> rename_durably(const fs::path& from, const fs::path& to) {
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
    if (auto moved = rename_durably(file, directory / file.filename()); !moved) return moved;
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

// Returns false if an entry does not fit. Those before it stay applied.
Result<bool> apply_what_fits(std::span<const Entry> entries, EngineReplica& engine) {
  const Result<void> applied = replay_entries(entries, engine);
  if (applied || applied.error().code == ErrorCode::quarantined) return applied.has_value();
  return fail(applied);
}

// After a crash, the state may lack entries that the copy has. Only the former log has these.
Result<void> catch_up_with_copy(EngineReplica& engine, Index copy_index, const fs::path& log) {
  const EntryRange missing = engine.missing_entries();
  if (missing.empty() || missing.after >= copy_index) return {};
  if (auto former = rescue_log(log, missing.after)) {
    std::erase_if(former->entries, [&](const Entry& entry) { return entry.index > copy_index; });
    if (auto applied = apply_what_fits(former->entries, engine); !applied) return fail(applied);
  }
  return engine.missing_entries().after < copy_index ? level_with_copy(engine) : Result<void>();
}

Result<void> truncate_log(const fs::path& directory, Index from) {
  auto log = FileLogStore::open(directory);
  return log ? (*log)->write({.truncate_from = from}) : fail(log);
}

// The entries come first, because none fits any more once a changed content is trusted.
Result<Index> trust_only_database(const NodeConfig& kept) {
  const auto opened = open_engine(kEngine, {.uri = kept.database});
  if (!opened) return fail(opened);
  ReplicatedEngine& engine = **opened;
  if (engine.format() == ContentFormat::rows) return 0;
  const auto meta = engine.read_meta();
  if (!meta) return fail(meta);
  if (!*meta) return fail(ErrorCode::corrupt, kept.database + " has no _cluster_meta any more");
  const Index copy_index = (*meta)->applied.index;
  if (auto done = catch_up_with_copy(engine, copy_index, kept.log); !done) return fail(done);
  const auto log = rescue_log(recovered_log(kept), copy_index);
  if (!log) return fail(log);
  // Only a running node can put a base together.
  const auto base = std::ranges::find(log->entries, EntryKind::restore, &Entry::kind);
  const Result<bool> fits = apply_what_fits({log->entries.begin(), base}, engine);
  if (!fits) return fail(fits);
  if (auto done = level_with_copy(engine); !done) return fail(done);
  const Digest before = engine.get_digest();
  if (auto trusted = engine.trust_content(); !trusted) return fail(trusted);
  if (auto durable = engine.flush(); !durable) return fail(durable);
  const Index applied = engine.get_version().index;
  const Index end = copy_index + log->entries.size();
  if (applied == end || (*fits && engine.get_digest() == before)) return 0;
  if (auto done = truncate_log(recovered_log(kept), applied + 1); !done) return fail(done);
  return end - applied;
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

Result<void> copy_entries(const RescuedLog& from, FileLogStore& to) {
  LogWrite next{.hard_state = HardState{.term = std::max(from.hard_state.term, from.last.term),
                                        .voted_for = {}},
                .truncate_from = {},
                .append = {}};
  std::size_t bytes = 0;
  for (Entry entry : from.entries) {
    // Memberships of the former cluster do not apply to the new one.
    if (entry.kind == EntryKind::membership) {
      entry.kind = EntryKind::noop;
      entry.payload = std::make_shared<const std::string>();
    }
    bytes += entry.bytes();
    next.append.push_back(std::move(entry));
    if (bytes < kWriteBytes) continue;
    if (auto written = to.write(std::exchange(next, {})); !written) return written;
    bytes = 0;
  }
  return next.empty() ? Result<void>() : to.write(next);
}

Result<void> begin_recovery(const LocalCopy& kept, const std::string& cluster_id,
                            bool without_log) {
  {
    auto engine = open_engine(kEngine, {.uri = kept.node.database});
    if (!engine) return fail(engine);
    // If its state is lost, the copy may be unusable. That must be known before anything is moved.
    if (!(*engine)->check_health()) {
      if (auto trusted = (*engine)->trust_content(); !trusted) return trusted;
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
        .members = {member},
        .has_databases = kept.further.has_value() || kept.meta.membership.has_databases,
        .has_volumes = kept.meta.membership.has_volumes};
    if (auto done = (*log)->install(kept.meta.applied, membership); !done) return done;
    return without_log || kept.further ? Result<void>() : copy_entries(kept.log, **log);
  };
  const Result<void> written = write_log();
  if (written) return rename_durably(directory, recovered_log(kept.node));
  // It may have filled the disk.
  fs::remove_all(directory, ignored);
  return written;
}

Result<RecoveryLosses> trust_recovered_copy(const LocalCopy& kept, const RecoveryChoices& choices) {
  {
    const auto log = FileLogStore::open(recovered_log(kept.node));
    if (!log) return fail(log);
    const auto stored = (*log)->load();
    if (!stored) return fail(stored);
    if (stored->membership.has_databases) return recover_databases(kept, choices, **log);
  }
  const Result<Index> dropped = trust_only_database(kept.node);
  if (!dropped) return fail(dropped);
  RecoveryLosses losses;
  if (*dropped != 0) losses.dropped_entries.emplace(kMainName, *dropped);
  return losses;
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
  if (auto done = rename_durably(recovered_log(kept.node), kept.node.log); !done) return fail(done);
  return recovered;
}

}  // namespace quorate
