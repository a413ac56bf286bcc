#include "server/cluster/local_copy.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "engines/sqlite/read/database_inspection.hpp"
#include "server/cluster/node_databases.hpp"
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

bool tells_of_databases(const Entry& entry) {
  if (entry.kind != EntryKind::membership) return entry.kind == EntryKind::catalog;
  return parse_membership(*entry.payload).value_or(Membership()).format >= ClusterFormat::databases;
}

// After a crash, only the log may tell of the upgrade: the state of `main`, which has the members,
// can be behind its copy, and the catalog is stored later.
Result<bool> has_further_databases(const LocalCopy& copy) {
  const auto files = list_database_files(copy.node);
  if (!files) return fail(files);
  if (copy.meta.membership.format >= ClusterFormat::databases ||
      fs::exists(catalog_file_of(copy.node)) || !files->empty() ||
      (copy.log.base && copy.log.base->membership.format >= ClusterFormat::databases))
    return true;
  if (!fs::exists(copy.log_directory)) return false;
  bool is_upgraded = false;
  const auto look = [&](LogOffset place, bool, std::string_view content) -> Result<void> {
    const auto frame = decode_log_frame(place, content);
    if (!frame) return fail(frame);
    is_upgraded = is_upgraded || std::ranges::any_of(frame->entries, tells_of_databases);
    return {};
  };
  const auto read = LogSegments::inspect(copy.log_directory, look);
  return read ? Result<bool>(is_upgraded) : fail(read);
}

Result<void> read_copy(LocalCopy& copy) {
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
  const Result<bool> is_surveyed = is_being_recovered(node) ? false : has_further_databases(copy);
  if (!is_surveyed) return fail(is_surveyed);
  if (!*is_surveyed) return {};
  auto survey = survey_databases(node, copy.meta.cluster_id, copy.log_directory);
  if (!survey) return fail(survey);
  copy.further = std::move(*survey);
  return {};
}

Result<LocalCopy> find_copy(const NodeConfig& node) {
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
  if (auto read = read_copy(copy); !read) copy.error = read.error();
  return copy;
}

}  // namespace

Result<std::vector<LocalCopy>> find_copies(const std::vector<NodeConfig>& nodes) {
  std::vector<LocalCopy> copies;
  const LocalCopy* first = nullptr;
  copies.reserve(nodes.size());
  for (const NodeConfig& node : nodes) {
    auto copy = find_copy(node);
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
