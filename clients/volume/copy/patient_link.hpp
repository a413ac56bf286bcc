// A command's way to a volume. It outlasts a failover, but gives up in a longer outage.
//
// Threads: one. Calls block.
#pragma once

#include <functional>

#include "clients/volume/link/cluster_volume.hpp"

namespace quorate::volume {

// Returns the time until which a request that begins now is retried.
SteadyTime end_of_patience();

class PatientLink {
 public:
  // Returns false to stop.
  using EntryVisitor = std::function<bool(const std::string& name, const InodeRow& inode)>;

  PatientLink(const ClusterClient& cluster, const VolumeAddress& address)
      : cluster_(cluster), link_(cluster_, address) {}

  // For a follower or a shipper, which retry by themselves.
  ClusterVolume& direct() { return link_; }

  Result<VolumeReply> query(const VolumeQuery& query);
  Result<StepOutcome> step(const VolumeStep& step);
  Result<VolumeState> state();
  // Visits the names in their order. A long listing is not as of one instant.
  Result<void> list(DirectoryQuery wanted, const EntryVisitor& visit);
  // The path begins at the volume's top, and no link is followed. The id is 0 if it is missing.
  Result<InodeRow> find(const std::string& path);

 private:
  const ClusterClient cluster_;
  ClusterVolume link_;
};

}  // namespace quorate::volume
