#include "core/lanes/lanes_opening.hpp"

#include <algorithm>

#include "base/files/file.hpp"
#include "core/catalog/state_in_main.hpp"

namespace quorate {
namespace {

// A file of no use here may be the last to have the names of some databases, so it is kept.
Result<std::optional<StoredCatalog>> read_own_catalog(DatabaseStore& store, const StoredLog& log,
                                                      const std::string& cluster_id) {
  const std::filesystem::path file = store.catalog_file();
  auto stored = read_catalog_file(store.disk(), file);
  if (!stored && stored.error().code != ErrorCode::corrupt) return stored;
  if (stored &&
      (!*stored || ((*stored)->cluster_id == cluster_id && (*stored)->instance == log.instance)))
    return stored;
  if (auto moved = store.disk().rename(file, with_suffix(file, ".unused")); !moved)
    return fail(moved);
  return std::nullopt;
}

}  // namespace

Result<LanesStart> load_lanes(DatabaseStore& store, const StoredLog& log, const ClusterMeta& main,
                              Position applied, bool trusts_main, std::optional<Rule> broken) {
  auto stored = read_own_catalog(store, log, main.cluster_id);
  if (!stored) return fail(stored);
  LanesStart start{.main = applied, .delivered = applied, .term = log.hard_state.term};
  if (*stored && ((*stored)->catalog.position().index >= log.base.index ||
                  broken == Rule::notice_older_catalog)) {
    start.catalog = std::move(*stored);
  } else if (has_whole_catalog(log.base, log.membership)) {
    start.catalog.emplace().catalog = Catalog(log.base);
  } else {
    start.former = std::move(*stored);
  }
  start.is_state_stored = start.catalog && start.catalog->catalog.knows_cluster();
  start.is_active = trusts_main || start.is_state_stored;
  Catalog state;
  if (start.is_state_stored) state.set_cluster(start.catalog->catalog.cluster());
  if (trusts_main || !start.is_state_stored) {
    if (auto adopted = adopt_state_of_main(state, main); !adopted) return fail(adopted);
  }
  start.cluster = state.cluster();
  if (!start.catalog) return start;
  const Position position = start.catalog->catalog.position();
  if (position.index < applied.index) start.delivered = std::max(position, log.base);
  return start;
}

}  // namespace quorate
