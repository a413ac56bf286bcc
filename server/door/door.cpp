#include "server/door/door.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <vector>

#include "core/storage/space_reserve.hpp"
#include "core/wire/memory_transport.hpp"
#include "server/cluster/embedded_files.hpp"
#include "server/cluster/file_access.hpp"
#include "server/cluster/recovery.hpp"
#include "server/door/company.hpp"
#include "server/door/stages.hpp"

namespace quorate::door {
namespace {

// The chunks in the log, the file that they make, its snapshot, and the new database.
constexpr std::uint64_t kCopiesOfRows = 4;

Result<void> check_room_to_convert(const NodeConfig& node) {
  std::error_code unknown;
  const std::uint64_t bytes = system_disk().size_of(node.database).value_or(0) +
                              system_disk().size_of(node.database + "-wal").value_or(0);
  const std::uint64_t needed = kCopiesOfRows * bytes + SpaceReserve::kCopiesLeaveBytes;
  const std::uint64_t free = std::filesystem::space(node.log, unknown).available;
  if (free >= needed) return {};
  return fail(ErrorCode::disk_full, "the upgrade of node " + node.id + " needs " +
                                        std::to_string(needed >> 20U) + " MiB, but only " +
                                        std::to_string(free >> 20U) +
                                        " MiB are free. Nothing was changed.");
}

// Returns the nodes that can take part. Changes nothing.
Result<std::vector<Arrival>> check_arrivals(const ClusterConfig& config) {
  std::vector<Arrival> arrivals;
  std::string cluster_id = config.cluster_id;
  for (const NodeConfig& node : config.nodes) {
    // Opening the node reports this.
    if (!check_writable(node)) continue;
    std::optional<FormerNode> of_sql;
    if (is_former_database(node)) {
      auto checked = FormerNode::check(node, cluster_id);
      if (!checked) return fail(checked);
      of_sql = std::move(*checked);
    }
    Result<std::optional<StoredNode>> read = read_stored_node(node, cluster_id);
    if (!read) return fail(read);
    std::optional<StoredNode>& stored = *read;
    if (!stored) continue;
    if (auto room = stored->has_rows() ? check_room_to_convert(node) : Result<void>(); !room)
      return fail(room);
    cluster_id = stored->owner.identity.cluster_id;
    arrivals.push_back({.stored = std::move(*stored), .of_sql = std::move(of_sql), .log = {}});
  }
  return arrivals;
}

// A node whose log has lost entries must not vote. Opening the node deals with it.
Result<void> open_logs(std::vector<Arrival>& arrivals) {
  for (Arrival& node : arrivals) {
    auto log = FileLogStore::open(node.stored.config.log);
    if (!log) return fail(log);
    if ((*log)->has_lost_end()) continue;
    const Result<StoredLog> stored = (*log)->load();
    if (!stored) return fail(stored);
    if (node.stored.applied > stored->last_index) continue;
    node.stored.membership = stored->latest_membership();
    node.log = std::move(*log);
  }
  std::erase_if(arrivals, [](const Arrival& node) { return node.log == nullptr; });
  return {};
}

// The memberships differ if a node lags, or if lost nodes have just been taken out.
Result<void> check_local_majority(const std::vector<Arrival>& arrivals) {
  const auto has_majority = [&](const Arrival& node) {
    return arrivals.size() >= node.stored.membership.majority();
  };
  if (arrivals.empty() || std::ranges::any_of(arrivals, has_majority)) return {};
  return fail(ErrorCode::corrupt,
              "the upgrade needs the logs of a majority of the " +
                  std::to_string(arrivals.front().stored.membership.voters()) +
                  " nodes. Nothing was changed. Bring back the missing files, or start the earlier "
                  "release again until all nodes run.");
}

Result<void> upgrade_embedded(const ClusterConfig& config, std::vector<Arrival> arrivals,
                              const StopCheck& is_stopping) {
  if (std::ranges::any_of(arrivals, &StoredNode::has_rows, &Arrival::stored)) {
    if (auto enough = check_local_majority(arrivals); !enough) return enough;
  } else if (auto brought = bring_up_files(config); !brought) {
    return fail(brought);
  }
  if (auto opened = open_logs(arrivals); !opened) return opened;
  if (auto enough = check_local_majority(arrivals); !enough) return enough;
  MemoryTransport transport;
  return pass_stages(arrivals,
                     {.config = config, .transport = transport, .is_stopping = is_stopping});
}

Result<void> upgrade_member(const ClusterConfig& config, std::vector<Arrival> arrivals,
                            NodeGate* gate, const StopCheck& is_stopping) {
  const auto company = Company::open(config, arrivals.front().stored, gate);
  if (!company) return fail(company);
  // Until then, this node can return to its release.
  const auto look = [&]() -> Result<Progress> {
    const Result<bool> is_enough = (*company)->is_enough();
    if (!is_enough) return fail(is_enough);
    return *is_enough ? Progress::done : Progress::lacks_nodes;
  };
  if (auto met = wait_at_door(look, is_stopping); !met) return met;
  if (auto opened = open_logs(arrivals); !opened) return opened;
  return pass_stages(arrivals, {.config = config,
                                .transport = (*company)->transport(),
                                .shared_witness = (*company)->shared_witness(),
                                .is_stopping = is_stopping});
}

}  // namespace

// A witness has only a log, which all formats share.
Result<void> upgrade_files(const ClusterConfig& config, NodeGate* gate,
                           const std::function<bool()>& is_stopping) {
  const auto is_current = [](const NodeConfig& node) {
    std::error_code absent;
    return node.witness || !std::filesystem::exists(node.log, absent) || has_newest_format(node);
  };
  if (config.engine != "sqlite" || std::ranges::all_of(config.nodes, is_current)) return {};
  if (auto checked = check_none_is_being_recovered(config.nodes); !checked) return checked;
  Result<std::vector<Arrival>> arrivals = check_arrivals(config);
  if (!arrivals) return fail(arrivals);
  if (std::ranges::all_of(*arrivals, &StoredNode::is_current, &Arrival::stored)) return {};
  spdlog::info("the files are in an earlier format, and are upgraded now");
  return config.member.id.empty() ? upgrade_embedded(config, std::move(*arrivals), is_stopping)
                                  : upgrade_member(config, std::move(*arrivals), gate, is_stopping);
}

}  // namespace quorate::door
