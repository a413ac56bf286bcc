// Reaches one volume over the API.
//
// Threads: any. Calls block.
#pragma once

#include <atomic>
#include <string>
#include <string_view>
#include <utility>

#include "clients/cpp/cluster_client.hpp"
#include "clients/volume/link/stuck_steps.hpp"
#include "clients/volume/link/volume_link.hpp"
#include "protocol/databases/database_id.hpp"

namespace quorate::volume {

struct VolumeAddress {
  std::string name;
  // Keeps requests from a later database of that name.
  DatabaseId id = 0;
};

struct FoundVolume {
  VolumeAddress address;
  VolumeState state;
};

// Both retry until the deadline. Errors: not_found (unknown_database); precondition_failed
// (not_a_volume), also for a database that is still empty.
Result<FoundVolume> find_volume(const ClusterClient& cluster, const std::string& name,
                                SteadyTime deadline);
// Returns a volume as it is. Otherwise makes one of an empty database, which is first created if
// it is missing. Only that takes an admin of the cluster.
Result<FoundVolume> find_or_create_volume(const ClusterClient& cluster, const std::string& name,
                                          CreateStep creation, SteadyTime deadline);

// Tries for a few seconds, and then returns an empty text.
std::string ask_cluster_id(const ClusterClient& cluster);

class ClusterVolume final : public VolumeLink {
 public:
  // The client must outlive it.
  ClusterVolume(const ClusterClient& cluster, VolumeAddress address)
      : cluster_(cluster), address_(std::move(address)) {}

  const VolumeAddress& address() const { return address_; }
  StuckSteps& stuck_steps() { return stuck_steps_; }

  Result<VolumeReply> try_query(const VolumeQuery& query) override;
  // A TakeStep gets `other_owner` while the owner's lease lasts.
  Result<StepOutcome> try_step(const VolumeStep& step) override;

 private:
  Result<std::string> post(std::string_view route, std::string body,
                           std::atomic<unsigned>& failures, StuckSteps* stuck) const;

  const ClusterClient& cluster_;
  const VolumeAddress address_;
  // Those in a row that have run out of time. Each gives the next attempt more time.
  std::atomic<unsigned> failed_queries_ = 0;
  std::atomic<unsigned> failed_steps_ = 0;
  StuckSteps stuck_steps_;
};

}  // namespace quorate::volume
