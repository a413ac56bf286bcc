// What a host keeps in its cache: whose files these are, how far the volume had got, and after a
// stop their names. If the cluster is restored from an older backup, that cache may have the only
// copy of the newest files. Write a note without names before they change.
//
// Threads: one at a time. Errors: io_error, disk_full.
#pragma once

#include <optional>
#include <string>

#include "base/data/bytes.hpp"
#include "clients/volume/tree/tree_replica.hpp"
#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

class HostNote {
 public:
  enum class Kind : std::uint8_t {
    // The cache may have changes that the cluster has never had.
    interrupted,
    // The cluster had all that the cache has, as for a standby, or after an owner's release.
    settled,
    // The host has seen that the cluster lacks changes which the cache has.
    ahead,
  };
  enum class Verdict : std::uint8_t { may_overwrite, may_be_newer, no_note };

  // The id is that of the cluster which serves the volume now, or empty if that is unknown.
  HostNote(VolumeCache cache, std::string volume, std::string cluster_id)
      : cache_(std::move(cache)), volume_(std::move(volume)), cluster_id_(std::move(cluster_id)) {}

  const VolumeCache& cache() const { return cache_; }

  // With a tree, it also has the names.
  Result<void> write(Kind kind, const VolumeState& state, VolumeTree* tree = nullptr) const;
  void remove() const;

  // False if either id is unknown.
  bool is_of_cluster(std::string_view id) const { return !id.empty() && id == cluster_id_; }
  // Compares the cache with this state. A settled note allows for a restore within its cluster,
  // which a user has asked for.
  Verdict judge(const VolumeState& state) const;
  // Reads the whole cache. Returns null if the note has no names, or damaged or outdated ones.
  Result<std::unique_ptr<TreeReplica>> read_replica() const;

 private:
  struct Head {
    std::string volume;
    Kind kind = Kind::interrupted;
    std::string cluster_id;
    VolumeState state;
  };

  std::filesystem::path path() const;
  std::string encode(Kind kind, const VolumeState& state, VolumeTree* tree) const;
  static std::optional<Head> get_head(Decoder& in);
  bool is_outdated() const;

  const VolumeCache cache_;
  const std::string volume_;
  const std::string cluster_id_;
};

}  // namespace quorate::volume
