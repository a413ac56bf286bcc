#include "server/door/sql/former_node.hpp"

#include <spdlog/spdlog.h>

#include <filesystem>

#include "core/storage/log_rescue.hpp"
#include "server/cluster/cluster_files.hpp"
#include "server/cluster/file_access.hpp"
#include "server/door/files/file_steps.hpp"
#include "server/door/sql/sql_entries.hpp"

namespace quorate::door {
namespace {

constexpr const char* kRejoin =
    "If a majority of the nodes is intact, move this node's database and log away: it joins "
    "again, and fetches everything from the others.";

std::unexpected<Error> damaged(const std::string& file, const Error& error) {
  if (is_failure_of_disk(error)) return fail(error);
  return fail(ErrorCode::corrupt,
              file + " cannot be used (" + error.message + "). Nothing was changed. " + kRejoin);
}

Result<void> check_same(const std::string& what, const std::string& stored,
                        const std::string& expected) {
  if (expected.empty() || stored == expected) return {};
  return fail(ErrorCode::identity_mismatch,
              "its " + what + " is " + stored + ", not " + expected + ". Nothing was changed.");
}

}  // namespace

Result<FormerNode> FormerNode::check(const NodeConfig& node, const std::string& cluster_id) {
  if (auto allowed = check_writable(node); !allowed) return fail(allowed);
  FormerNode former(node);
  if (auto checked = former.check_files(cluster_id); !checked)
    return former.refusal(checked.error());
  return former;
}

Result<void> FormerNode::check_files(const std::string& cluster_id) {
  const auto lock = system_disk().lock_directory(node_.log);
  if (!lock) return fail(lock);
  const bool is_quarantined = std::filesystem::exists(node_.database + ".quarantined");
  auto meta = read_former_meta(node_, !is_quarantined);
  if (!meta) return damaged("its database", meta.error());
  meta_ = std::move(*meta);
  is_trusted_ = !is_quarantined || meta_.is_snapshot;

  auto log = rescue_log(node_.log, meta_.applied.index);
  if (!log) return damaged("its log", log.error());
  if (log->damage.empty() && log->owner.instance == 0) log->damage = "it is empty";
  if (!log->damage.empty())
    return damaged("its log", {.code = ErrorCode::corrupt, .message = log->damage});
  const LogIdentity& owner = log->owner.identity;
  for (const Result<void>& same :
       {check_same("cluster id", meta_.cluster_id, cluster_id),
        check_same("node id", meta_.is_snapshot ? node_.id : meta_.node_id, node_.id),
        check_same("log's cluster id", owner.cluster_id, meta_.cluster_id),
        check_same("log's node id", owner.node, node_.id)}) {
    if (!same) return same;
  }
  if (meta_.is_snapshot || !is_trusted_) return {};
  if (meta_.applied.index > log->last.index) {
    return damaged("its log", {.code = ErrorCode::corrupt,
                               .message = "it has lost entries that the database holds"});
  }

  // An upgrade that was interrupted may have added entries of today's format.
  while (!log->entries.empty() && !is_outdated(log->entries.back())) log->entries.pop_back();
  const Result<void> tried = try_entries(node_, log->entries);
  if (tried || is_failure_of_disk(tried.error())) return tried;
  return fail(ErrorCode::corrupt,
              tried.error().message +
                  ". Nothing was changed. Start Quorate 0.1 again on all nodes, wait until GET "
                  "/v1/cluster shows that all have applied the log, stop them, and upgrade again. "
                  "If the other nodes already serve, move this node's database and log away "
                  "instead.");
}

std::optional<Position> FormerNode::applied() const {
  return is_trusted_ ? std::optional(meta_.applied) : std::nullopt;
}

Result<void> FormerNode::begin(LogStore& log) {
  log_ = &log;
  if (!meta_.is_snapshot) return {};
  // The snapshot comes last, because it is what makes a restart repeat these steps.
  Result<void> done = log_->install(meta_.applied, meta_.membership);
  if (done) remove_quarantine_marker(node_);
  if (done) done = install_former_snapshot(node_);
  return done ? done : refusal(done.error());
}

Result<void> FormerNode::finish(std::optional<Index> last) {
  Result<void> done = last ? catch_up(*last) : Result<void>();
  const bool is_current = last && done;
  if (!done && !is_failure_of_disk(done.error())) {
    // The entries in this node's own log have been tried, so this one came from another node.
    spdlog::error(
        "node {}: {}. It re-syncs from a node that has applied the entry. If there is none, run "
        "`quorate recover --without-log`",
        node_.id, done.error().message);
    done = write_quarantine_marker(node_, done.error().message);
  }
  if (done) done = convert_database(node_, is_current);
  if (!done) return refusal(done.error());
  spdlog::info("node {} has applied the log of Quorate 0.1", node_.id);
  return {};
}

Result<void> FormerNode::catch_up(Index last) {
  if (last > meta_.applied.index) {
    spdlog::info("node {} applies entries {} to {} of Quorate 0.1", node_.id,
                 meta_.applied.index + 1, last);
  }
  if (auto applied = apply_entries(node_, *log_, last); !applied) return applied;
  // No running node can apply these entries, so one that lacks them must get a snapshot.
  const auto meta = read_former_meta(node_, false);
  if (!meta) return fail(meta);
  return log_->install(meta->applied, meta->membership);
}

std::unexpected<Error> FormerNode::refusal(const Error& error) const {
  return fail(error.code, "node " + node_.id + " (" + node_.database +
                              ") cannot be upgraded from Quorate 0.1: " + error.message);
}

}  // namespace quorate::door
