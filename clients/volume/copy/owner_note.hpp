// What an owner leaves in its cache, unless the cluster confirms its orderly end: how far the
// volume had got, and if possible the names of the files. If the cluster is restored from an older
// backup, that cache has the only copy of the newest files. Remove the note before they change.
//
// Threads: one at a time. Errors: io_error, disk_full.
#pragma once

#include <optional>
#include <string>

#include "clients/volume/tree/tree_replica.hpp"
#include "clients/volume/tree/volume_tree.hpp"
#include "core/data/bytes.hpp"

namespace quorate::volume {

class OwnerNote {
 public:
  OwnerNote(VolumeCache cache, std::string volume)
      : cache_(std::move(cache)), volume_(std::move(volume)) {}

  const VolumeCache& cache() const { return cache_; }

  // With a tree, it also has the names.
  Result<void> write(const VolumeState& state, VolumeTree* tree = nullptr) const;
  void remove() const;

  // Whether there is a note for this volume, of a state from which this one does not follow.
  bool is_ahead_of(const VolumeState& state) const;
  // Reads the whole cache. Returns null if the note has no names, or damaged ones.
  Result<std::unique_ptr<TreeReplica>> read_replica() const;

 private:
  std::filesystem::path path() const;
  // Returns the state in the head, if that is of this volume.
  std::optional<VolumeState> get_head(Decoder& in) const;

  const VolumeCache cache_;
  const std::string volume_;
};

}  // namespace quorate::volume
