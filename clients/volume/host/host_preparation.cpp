#include "clients/volume/host/host_preparation.hpp"

#include <algorithm>

#include "clients/volume/host/host_restart.hpp"
#include "clients/volume/host/path_checks.hpp"
#include "clients/volume/host/volume_opening.hpp"
#include "clients/volume/kernel/volume_mount.hpp"
#include "clients/volume/tree/volume_cache.hpp"

namespace quorate::volume {

Result<void> prepare_host(ApiClient& server, HostOptions& options) {
  const Result<std::filesystem::path> directory = VolumeMount::prepare(options.directory);
  if (!directory) return fail(directory);
  options.directory = *directory;
  if (auto checked = check_host_paths(options); !checked) return checked;
  if (!options.imports) {
    if (auto empty = check_hides_no_files(*directory); !empty) return empty;
  }
  const Result<VolumeCache> cache = VolumeCache::open(options.cache, *directory);
  if (!cache) return fail(cache);
  options.cache = cache->path;
  const Result<std::shared_ptr<ClusterNodes>> nodes = server.nodes();
  if (!nodes) return fail(nodes);
  (*nodes)->members().keep_in(cache->path / "members", false);
  return {};
}

Result<void> check_host_paths(HostOptions& options) {
  std::error_code ignored;
  const std::filesystem::path working = std::filesystem::current_path(ignored);
  if (!is_restarted_host() &&
      std::ranges::mismatch(options.directory, working).in1 == options.directory.end())
    options.working_directory = working;
  if (auto found = check_programs(options); !found) return found;
  return check_local_patterns(options);
}

}  // namespace quorate::volume
