// What a host does before it stands by: it imports, creates or finds its volume.
//
// Threads: the main thread. Calls wait through outages, and fail after a request to stop.
#pragma once

#include "clients/cpp/api_client.hpp"
#include "clients/volume/host/host_options.hpp"
#include "clients/volume/host/hosted_application.hpp"
#include "clients/volume/link/cluster_volume.hpp"

namespace quorate::volume {

// The error names --import.
Result<void> check_hides_no_files(const std::filesystem::path& directory);

class VolumeOpening {
 public:
  // All outlive it. The options' paths are absolute.
  VolumeOpening(const HostOptions& options, const ClusterClient& cluster,
                HostedApplication& application)
      : options_(options), cluster_(cluster), application_(application) {}

  // Does nothing if the directory has no files. The cache must not be locked.
  Result<void> import_files(ApiClient& server) const;
  // Does not create a volume that this cache has held, or one that another host is to import.
  Result<VolumeAddress> find_or_create() const;
  // Repeats the attempt while its error may pass.
  Result<void> persist(const std::function<Result<void>()>& attempt) const;

 private:
  Result<VolumeAddress> find(bool may_create) const;
  Result<VolumeAddress> wait_for_import() const;

  const HostOptions& options_;
  const ClusterClient& cluster_;
  HostedApplication& application_;
};

}  // namespace quorate::volume
