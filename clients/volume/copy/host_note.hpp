// What a host leaves in its cache: how far the volume had got, and if possible the names of the
// files. If the cluster is restored from an older backup, that cache may have the only copy of the
// newest files. Remove the note before they change.
//
// Threads: one at a time. Errors: io_error, disk_full.
#pragma once

#include <optional>
#include <string>

#include "clients/volume/tree/tree_replica.hpp"
#include "clients/volume/tree/volume_tree.hpp"
#include "core/data/bytes.hpp"

namespace quorate::volume {

class HostNote {
 public:
  enum class Kind : std::uint8_t {
    // The cache may have changes that the cluster has never had.
    interrupted,
    // The cluster had all that the cache has, as after a standby's stop or an owner's release.
    settled,
  };

  // The id is that of the cluster which serves the volume now, or empty if that is unknown.
  HostNote(VolumeCache cache, std::string volume, std::string cluster_id)
      : cache_(std::move(cache)), volume_(std::move(volume)), cluster_id_(std::move(cluster_id)) {}

  const VolumeCache& cache() const { return cache_; }

  // With a tree, it also has the names.
  Result<void> write(Kind kind, const VolumeState& state, VolumeTree* tree = nullptr) const;
  void remove() const;

  // Whether there is a note for this volume, of a state from which this one does not follow. A
  // settled one does not count after a restore within its cluster, which a user has asked for.
  bool is_ahead_of(const VolumeState& state) const;
  // Reads the whole cache. Returns null if the note has no names, or damaged ones.
  Result<std::unique_ptr<TreeReplica>> read_replica() const;

 private:
  struct Head {
    Kind kind = Kind::interrupted;
    std::string cluster_id;
    VolumeState state;
  };

  std::filesystem::path path() const;
  // Returns nullopt unless it is of this volume.
  std::optional<Head> get_head(Decoder& in) const;

  const VolumeCache cache_;
  const std::string volume_;
  const std::string cluster_id_;
};

}  // namespace quorate::volume
