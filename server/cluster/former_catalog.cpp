#include "server/cluster/former_catalog.hpp"

#include <utility>

#include "core/catalog/catalog_file.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {
namespace {

Result<Catalog> read_checkpoint(const NodeConfig& node, const std::string& cluster_id,
                                const FormerLog& log) {
  const std::string file = catalog_file_of(node);
  auto stored = read_catalog_file(system_disk(), file);
  if (!stored) return fail(stored);
  if (!*stored) return fail(ErrorCode::corrupt, "The file " + file + " is missing.");
  if ((*stored)->cluster_id != cluster_id) {
    return fail(ErrorCode::corrupt,
                "The file " + file + " belongs to cluster " + (*stored)->cluster_id + ".");
  }
  if (log.base() && (*stored)->catalog.position().index < log.base()->position.index)
    return fail(ErrorCode::corrupt, "The file " + file + " is older than the log.");
  return std::move((*stored)->catalog);
}

}  // namespace

Result<FormerCatalog> read_former_catalog(const NodeConfig& node, const std::string& cluster_id,
                                          FormerLog& log) {
  Result<Catalog> stored = read_checkpoint(node, cluster_id, log);
  // A log that begins before the first further database tells of all of them.
  const bool is_from_log = !stored && stored.error().code == ErrorCode::corrupt && log.base() &&
                           has_whole_catalog(log.base()->position, log.base()->membership);
  if (!stored && !is_from_log) return fail(stored);
  FormerCatalog former{.catalog = stored ? std::move(*stored) : Catalog(log.base()->position)};
  former.checkpoint = former.catalog.position();
  const auto changes = log.catalog_entries(former.checkpoint.index);
  if (!changes) return fail(changes);
  former.reach = changes->reach;
  if (is_from_log && (former.reach < log.end().index || log.end().index == 0)) return fail(stored);
  for (const Entry& entry : changes->entries) {
    // Every node refuses the same changes.
    const Result<void> applied = former.catalog.apply(entry);
    if (!applied && applied.error().code == ErrorCode::corrupt) return fail(applied);
  }
  return former;
}

Result<FormerCatalog> rescue_cluster_state(FormerLog& log) {
  const auto changes = log.catalog_entries(log.base() ? log.base()->position.index : 0);
  if (!changes) return fail(changes);
  FormerCatalog former;
  for (const Entry& entry : changes->entries) {
    if (entry.database != kClusterEntry) continue;
    if (auto applied = former.catalog.apply(entry); !applied) return fail(applied);
  }
  return former;
}

}  // namespace quorate
