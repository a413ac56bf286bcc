#include "server/cli/file_limit.hpp"

#include <spdlog/spdlog.h>
#include <sys/resource.h>

#include <algorithm>

#include "core/replica/kept_moments.hpp"
#include "engines/registry.hpp"

namespace quorate {
namespace {

// Enough for 100 streams and 64 long queries on each of three nodes.
constexpr std::size_t kOwnFiles = 1'200;
// The copy and the state with their WALs and indexes, for the writer, the draft and a reader.
constexpr std::size_t kFilesPerDatabase = 12;

std::size_t count_data_nodes(const ClusterConfig& cluster) {
  if (find_shared_engine(cluster.engine)) return 0;
  return std::ranges::count(cluster.nodes, false, &NodeConfig::witness);
}

}  // namespace

void fit_to_file_limit(ServeConfig& config) {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
  const std::size_t files = limit.rlim_max;

  std::size_t& databases = config.cluster.limits.open_databases;
  const std::size_t per_database = kFilesPerDatabase * count_data_nodes(config.cluster);
  // Clients get at least half. If the rest is too little, open databases get half of that.
  const std::size_t own = std::min(kOwnFiles + databases * per_database, files / 2);
  const std::size_t for_databases = own - std::min(kOwnFiles, own / 2);
  if (databases * per_database > for_databases) {
    const std::size_t fitting = std::max<std::size_t>(for_databases / per_database, 1);
    spdlog::warn(
        "at most {} databases are kept open, not {}: this process may open only {} files (see "
        "ulimit -Hn)",
        fitting, databases, files);
    databases = fitting;
  }

  std::size_t& connections = config.http.limits.connections;
  const std::size_t most = files - own;
  KeptMoments::fit_to_files(most - std::min(connections, most));
  if (connections <= most) return;
  spdlog::warn(
      "at most {} connections are accepted, not {}: this process may open only {} files (see "
      "ulimit -Hn)",
      most, connections, files);
  connections = most;
}

}  // namespace quorate
