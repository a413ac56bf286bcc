#include "server/cluster/local_copy.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "engines/sqlite/read/database_inspection.hpp"
#include "server/cluster/recovery.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

Result<void> read_log(LocalCopy& copy) {
  copy.log_directory = copy.node.log;
  if (!fs::exists(copy.node.log)) {
    copy.log.damage = "there is none";
    return {};
  }
  auto log = rescue_log(copy.node.log, copy.meta.applied.index);
  // If the log had lost its end, it was moved aside when the node started, and a new one was
  // created.
  const std::string aside = copy.node.log + ".damaged";
  if (log && log->last.index == 0 && fs::exists(aside)) {
    copy.log_directory = aside;
    log = rescue_log(aside, copy.meta.applied.index);
  }
  if (!log) return fail(log);
  copy.log = std::move(*log);
  return {};
}

Result<void> read_copy(LocalCopy& copy, const HasOnlyMain& has_only_main) {
  const NodeConfig& node = copy.node;
  if (!fs::exists(node.database))
    return fail(ErrorCode::not_found, "There is no database at " + node.database + ".");
  auto database = inspect_database(node.database);
  if (!database) return fail(database);
  if (!database->meta)
    return fail(ErrorCode::malformed_request, "It has never belonged to a cluster.");
  copy.meta = std::move(*database->meta);
  copy.content = std::move(database->content);
  copy.has_changed_pages = database->has_changed_pages;
  copy.id = copy.meta.node_id;
  std::getline(std::ifstream(node.database + ".quarantined"), copy.quarantine);
  if (auto read = read_log(copy); !read) return read;
  if (const std::string snapshot = node.log + ".snapshot"; fs::exists(snapshot)) {
    return fail(ErrorCode::node_unavailable,
                "It has received a newer copy, which is not in place yet. Start the node once, "
                "or move " +
                    snapshot + " away.");
  }
  const Result<bool> only_main = has_only_main(copy);
  if (!only_main) return fail(only_main);
  copy.has_only_main = *only_main;
  if (copy.has_only_main || is_being_recovered(node)) return {};
  auto survey = survey_databases(node, copy.meta.cluster_id, copy.log_directory);
  if (!survey) return fail(survey);
  copy.further = std::move(*survey);
  return {};
}

Result<LocalCopy> find_copy(const NodeConfig& node, const HasOnlyMain& has_only_main) {
  LocalCopy copy{.node = node, .id = node.id, .lock = {}};
  if (fs::exists(node.log)) {
    auto lock = DirectoryLock::try_take(node.log, "quorate recover");
    if (!lock) return fail(lock);
    if (*lock == nullptr) {
      return fail(ErrorCode::io_error,
                  "Another process uses " + node.log +
                      ". Stop it first: SIGTERM lets it finish what is under way.");
    }
    copy.lock = std::move(*lock);
  }
  if (auto read = read_copy(copy, has_only_main); !read) copy.error = read.error();
  return copy;
}

}  // namespace

Result<std::vector<LocalCopy>> find_copies(const std::vector<NodeConfig>& nodes,
                                           const HasOnlyMain& has_only_main) {
  std::vector<LocalCopy> copies;
  const LocalCopy* first = nullptr;
  copies.reserve(nodes.size());
  for (const NodeConfig& node : nodes) {
    auto copy = find_copy(node, has_only_main);
    if (!copy) return fail(copy);
    copies.push_back(std::move(*copy));
    const LocalCopy& found = copies.back();
    // An interrupted recovery may already have given this copy its new cluster id.
    if (found.error || is_being_recovered(node)) continue;
    if (first == nullptr) first = &found;
    if (found.meta.cluster_id == first->meta.cluster_id) continue;
    return fail(ErrorCode::identity_mismatch, first->node.database + " belongs to cluster " +
                                                  first->meta.cluster_id + ", " + node.database +
                                                  " to " + found.meta.cluster_id +
                                                  ". Name only the copies of one cluster.");
  }
  if (std::ranges::all_of(copies, &LocalCopy::is_absent)) {
    return fail(ErrorCode::not_found, "There is no database at " + nodes.front().database +
                                          ". Give the options that the nodes are started with.");
  }
  return copies;
}

}  // namespace quorate
