// What a host does before it stands by: it imports, creates or finds its volume, and keeps the
// files that a restore would take from it.
//
// Threads: the main thread. Calls wait through outages, and fail after a request to stop.
#pragma once

#include "clients/cpp/api_client.hpp"
#include "clients/volume/copy/directory_import.hpp"
#include "clients/volume/copy/host_note.hpp"
#include "clients/volume/host/host_options.hpp"
#include "clients/volume/host/hosted_application.hpp"
#include "clients/volume/link/cluster_volume.hpp"

namespace quorate::volume {

ImportOptions import_options_of(const HostOptions& options);

// Whether a mount would hide files that are not imported.
Result<bool> hides_files(const std::filesystem::path& directory);
// The error names --import.
Result<void> check_hides_no_files(const std::filesystem::path& directory);

class VolumeOpening {
 public:
  // All outlive it. The options' paths are absolute.
  VolumeOpening(const HostOptions& options, const ClusterClient& cluster,
                HostedApplication& application)
      : options_(options), cluster_(cluster), application_(application) {}

  // See check_address_is_free(). A host that only stands by again does not wait for that.
  Result<void> check_address() const;
  // Does nothing if the directory has no files. The cache must not be locked.
  Result<void> import_files(ApiClient& server) const;
  // Does not create a volume that this cache has held, or one that another host is to import.
  Result<FoundVolume> find_or_create() const;
  // See newer_files.hpp. A request to stop cancels it.
  Result<void> keep_newer_files(const HostNote& note, const FoundVolume& volume) const;
  // Repeats the attempt while its error may pass.
  Result<void> persist(const std::function<Result<void>()>& attempt) const;

 private:
  Result<FoundVolume> find(bool may_create) const;
  bool has_tables() const;
  Result<FoundVolume> wait_for_import() const;

  const HostOptions& options_;
  const ClusterClient& cluster_;
  HostedApplication& application_;
};

}  // namespace quorate::volume
