// The hosts of a volume that are reporting, as GET /v1/volume describes them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "clients/child/supervisor.hpp"
#include "clients/volume/link/cluster_volume.hpp"

namespace quorate::volume {

struct LiveHost {
  std::string id;
  std::string host = {};
  std::string directory = {};
  std::int64_t lag_ms = 0;
  // See MountReport.
  std::string address = {};
  std::string problem = {};
  // The workload has kept failing on this standby, and has not worked anywhere since.
  bool has_tried = false;
  // It is an owner that lists Compose projects.
  bool has_projects = false;

  bool is_current() const { return lag_ms < kMaxSuccessorLagMs; }
};

struct LiveHosts {
  std::optional<LiveHost> owner = {};
  std::vector<LiveHost> standbys = {};
  // Also of an owner that is silent. Empty if there is none.
  std::string owner_id = {};
};

// Makes one short attempt at that request, and returns an empty object if it fails.
JsonTree try_to_describe(const ClusterClient& cluster, const VolumeAddress& volume);
LiveHosts live_hosts_in(const JsonTree& volume);

// There are none unless this mount owns the volume. Makes one short attempt, and returns nullopt if
// that fails.
std::optional<child::Successors> find_successors(const ClusterClient& cluster,
                                                 const VolumeAddress& volume, MountId mount);
// Whether another standby should go first: an untried one, or else one that is ready. Makes one
// such attempt, and returns false if that fails.
bool has_better_standby(const ClusterClient& cluster, const VolumeAddress& volume,
                        const LiveHost& own);
// Whether this mount is reporting as the owner. Makes one such attempt, and returns false if that
// fails.
bool is_live_owner(const ClusterClient& cluster, const VolumeAddress& volume, MountId mount);
// Whether its owner's command runs, and has not failed on any host for a minute. With the path of a
// project, whether that has no fault now. Makes one such attempt, and returns false if that fails.
bool has_sound_application(const ClusterClient& cluster, const VolumeAddress& volume,
                           const std::string& project);

}  // namespace quorate::volume
