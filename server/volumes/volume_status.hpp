// Joins what a volume stores with what its hosts report, for the API and the metrics. References
// must outlive the coroutines.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <vector>

#include "protocol/volumes/volume_state.hpp"
#include "server/api/cluster_services.hpp"

namespace quorate::volume {

struct VolumeStatus {
  std::string name;
  DatabaseId id = 0;
  // If this has failed, there are no hosts.
  Result<VolumeState> state;
  std::optional<MountReport> owner = {};
  std::vector<MountReport> standbys = {};
  // Those that have left within the last minute, after their command had failed.
  std::vector<MountReport> failed_hosts = {};
};

struct VolumeStatusPage {
  std::vector<VolumeStatus> volumes;
  bool has_more = false;
};

boost::asio::awaitable<VolumeStatus> read_volume_status(const ServedDatabase& served,
                                                        const MountList& reports,
                                                        WriteOptions options);

// Returns up to 100 volumes whose names come after this one. It opens each.
boost::asio::awaitable<Result<VolumeStatusPage>> list_volume_statuses(
    const ClusterServices& services, std::string after, std::chrono::milliseconds time);

}  // namespace quorate::volume
