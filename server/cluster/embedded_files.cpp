#include "server/cluster/embedded_files.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <map>

#include "base/files/file.hpp"
#include "server/cluster/cluster_files.hpp"
#include "server/cluster/recovery.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

// Exists while a new cluster is being bootstrapped. Distinguishes an interrupted bootstrap from
// nodes that have lost their files.
fs::path beginning_marker(const ClusterConfig& config) {
  return config.nodes.front().database + ".beginning";
}

// Durably creates or removes an empty file.
Result<void> set_marker(const fs::path& marker, bool present) {
  const auto failed = [&] {
    return fail(ErrorCode::io_error,
                "cannot write " + marker.string() + ": " + std::strerror(errno));
  };
  if (present) {
    if (!File(marker, O_CREAT | O_WRONLY).is_open()) return failed();
  } else if (::unlink(marker.c_str()) != 0 && errno != ENOENT) {
    return failed();
  }
  if (!File(directory_of(marker), O_RDONLY | O_DIRECTORY).sync()) return failed();
  return {};
}

using FilesById = std::map<std::string, NodeFiles>;

Membership membership_of(const ClusterConfig& config, const FilesById& files) {
  Membership membership;
  for (const NodeConfig& node : config.nodes) {
    membership.put({.id = node.id,
                    .instance = files.at(node.id).stored.instance,
                    .preferred = node.preferred_leader});
  }
  membership.begin_with_state();
  return membership;
}

// Copies the source's content into the target's database, which gets its own identity.
Result<void> copy_content(const NodeConfig& from, ReplicatedEngine& source, const NodeConfig& to,
                          ReplicatedEngine& target, ClusterMeta meta) {
  const fs::path file = to.database + ".copy";
  std::error_code ignored;
  fs::remove(file, ignored);
  if (auto position = source.snapshot(file); !position) return fail(position);
  meta.node_id = to.id;
  meta.role = role_of(to);
  if (auto done = target.write_meta(meta); !done) return done;
  auto restored = target.restore(file);
  fs::remove(file, ignored);
  if (restored) spdlog::info("node {} was brought up from node {}", to.id, from.id);
  return restored;
}

Result<void> check_only_first_has_content(const ClusterConfig& config, FilesById& files) {
  for (const NodeConfig& node : config.nodes) {
    const NodeFiles& target = files.at(node.id);
    if (node.id == config.nodes.front().id || target.meta) continue;
    auto clean = target.engine->is_empty();
    if (!clean) return fail(clean);
    if (*clean) continue;
    return fail(ErrorCode::identity_mismatch,
                "node " + node.id + " (" + node.database +
                    ") holds data, but belongs to no cluster. Only the first node may bring "
                    "content; give this one an empty or absent database.");
  }
  return {};
}

// Bootstraps a cluster that has never committed anything: all nodes get the first node's content.
Result<void> begin_cluster(const ClusterConfig& config, FilesById& files,
                           const std::string& cluster_id) {
  const NodeConfig& first = config.nodes.front();
  ReplicatedEngine& source = *files.at(first.id).engine;
  if (auto checked = check_only_first_has_content(config, files); !checked) return checked;
  auto empty = source.is_empty();
  if (!empty) return fail(empty);
  const ClusterAssignment cluster{
      .cluster_id = cluster_id, .mode = config.mode, .membership = membership_of(config, files)};
  const Position base = *empty ? Position{} : kAdopted;
  if (auto done = set_marker(beginning_marker(config), true); !done) return done;
  if (!*empty) {
    ClusterMeta meta{.cluster_id = cluster_id,
                     .node_id = first.id,
                     .role = role_of(first),
                     .mode = config.mode,
                     .applied = base,
                     .membership = cluster.membership};
    if (auto done = source.write_meta(meta); !done) return done;
    for (const NodeConfig& node : config.nodes) {
      if (node.id == first.id) continue;
      if (auto done = copy_content(first, source, node, *files.at(node.id).engine, meta); !done)
        return done;
    }
  }
  for (const NodeConfig& node : config.nodes) {
    NodeFiles& each = files.at(node.id);
    if (!*empty) each.meta = each.engine->read_meta().value_or(std::nullopt);
    if (auto done = initialize_node_files(node, each, cluster, base); !done) return done;
  }
  return set_marker(beginning_marker(config), false);
}

// Removes voters whose files are gone if no leader could be elected without them. The removal is
// appended to the latest log, as a leader would do. Only an embedded cluster can do this: it has
// access to the files of all nodes, so it knows that missing ones are gone for good.
Result<void> take_out_lost(const ClusterConfig& config, FilesById& files) {
  NodeFiles* latest = nullptr;
  std::size_t intact = 0;
  Term highest_term = 0;
  for (auto& [id, each] : files) {
    if (!each.belongs_to_cluster()) continue;
    ++intact;
    highest_term = std::max(highest_term, each.stored.hard_state.term);
    const auto rank = [](const NodeFiles& one) {
      const Position last = one.stored.last();
      return std::pair(last.term, last.index);
    };
    if (latest == nullptr || rank(each) > rank(*latest)) latest = &each;
  }
  if (latest == nullptr) return {};
  const Membership& before = latest->stored.latest_membership();
  Membership after = before;
  std::size_t present = 0;
  for (const Member& member : before.members) {
    const auto found = files.find(member.id);
    const bool lost = found != files.end() && !found->second.belongs_to_cluster();
    const bool there = found != files.end() && found->second.belongs_to_cluster() &&
                       found->second.stored.instance == member.instance;
    if (lost) after.remove(member.id);
    if (there && member.voter) ++present;
  }
  if (present >= before.majority() || after == before) return {};
  // Every majority that has acknowledged something must overlap with the nodes that are present.
  if (2 * present < before.voters()) {
    return fail(ErrorCode::corrupt,
                "of " + std::to_string(config.nodes.size()) + " nodes only " +
                    std::to_string(intact) +
                    " still have their files: too few to continue without the risk of losing "
                    "acknowledged writes. Bring back the missing database and log files, or run "
                    "`quorate recover`.");
  }
  const Term term = highest_term + 1;
  spdlog::warn(
      "too few nodes have their files to elect a leader: those without are taken out, and join "
      "again");
  return latest->log->write(
      {.hard_state = HardState{.term = term, .voted_for = {}},
       .append = {{.index = latest->stored.last_index + 1,
                   .term = term,
                   .kind = EntryKind::membership,
                   .payload = std::make_shared<const std::string>(to_text(after))}}});
}

Result<void> check_lost(const ClusterConfig& config, FilesById& files,
                        const std::string& cluster_id) {
  for (const NodeConfig& node : config.nodes) {
    const auto found = files.find(node.id);
    if (found == files.end() || found->second.belongs_to_cluster()) continue;
    if (auto usable = check_no_foreign_data(node, found->second, cluster_id); !usable)
      return usable;
  }
  return {};
}

std::string about_lost_logs(const NodeConfig& node) {
  const std::string rescued = node.log + ".rescued";
  return "none of the nodes has its log. The one of node " + node.id + " should be " + node.log +
         (fs::exists(rescued)
              ? ". The node has saved a copy: move that directory away, and put " + rescued +
                    " in its place."
              : ". Bring the logs back, or run `quorate recover`, which loses the writes that only "
                "the logs had. A continuous backup may be ahead of these files or behind them, so "
                "first `quorate restore` it to another path, and compare.");
}

}  // namespace

Result<std::string> bring_up_files(const ClusterConfig& config) {
  if (auto checked = check_none_is_being_recovered(config.nodes); !checked) return fail(checked);
  FilesById files;
  std::string cluster_id = config.cluster_id;
  bool begun = false;
  bool any_meta = false;
  Error last_error;
  for (const NodeConfig& node : config.nodes) {
    auto opened = open_node_files(config.engine, node);
    if (!opened) {
      last_error = opened.error();
      const bool is_first = node.id == config.nodes.front().id;
      if (last_error.code == ErrorCode::not_found || (is_first && config.nodes.size() < 3))
        return std::unexpected(last_error);
      continue;
    }
    if (opened->meta && cluster_id.empty()) cluster_id = opened->meta->cluster_id;
    if (auto checked = check_identity(node, *opened, cluster_id); !checked) {
      return fail(checked);
    }
    begun =
        begun || opened->stored.hard_state.term > 0 || opened->stored.last_index > kAdopted.index;
    any_meta = any_meta || opened->meta || opened->belongs_to_cluster();
    files.emplace(node.id, std::move(*opened));
  }
  const bool interrupted = fs::exists(beginning_marker(config)) && !begun;
  if (any_meta && !interrupted) {
    if (std::ranges::none_of(files,
                             [](const auto& each) { return each.second.belongs_to_cluster(); })) {
      return fail(ErrorCode::corrupt, about_lost_logs(config.nodes.front()));
    }
    if (auto done = check_lost(config, files, cluster_id); !done) return fail(done);
    if (auto done = take_out_lost(config, files); !done) return fail(done);
    return cluster_id;
  }
  // A new cluster needs all of its nodes.
  if (files.size() < config.nodes.size()) return std::unexpected(last_error);
  if (cluster_id.empty()) cluster_id = new_cluster_id();
  if (auto done = begin_cluster(config, files, cluster_id); !done) return fail(done);
  return cluster_id;
}

}  // namespace quorate
