// Keeps a host's copy of a volume current. It trusts nothing in the cache at first: it fetches all
// inodes and names, compares the cache by checksums, fetches what differs, and then follows the
// changes. It starts over after a restore, or if it has missed removals or a change of the owner.
//
// Threads: it has none. One thread calls it, but any may call cancel() and progress().
#pragma once

#include <functional>
#include <memory>

#include "clients/volume/link/volume_link.hpp"
#include "clients/volume/tree/copy_reader.hpp"
#include "clients/volume/tree/volume_cache.hpp"

namespace quorate::volume {

struct FollowerProgress {
  // As of the last response.
  VolumeState state = {};
  // The copy is exactly that of `state`.
  bool is_current = false;
  std::uint64_t fetched_bytes = 0;
};

class Follower {
 public:
  virtual ~Follower() = default;

  // Does a bounded part of the work, with at most one query. Returns true if the copy is exact as
  // of an instant during the call. After a passing fault, it pauses briefly and returns false.
  // All errors are final: the link's, corrupt for rows that form no tree, disk_full and io_error
  // for the cache, and shutting_down after cancel().
  virtual Result<bool> advance() = 0;
  // Advances until that returns true.
  virtual Result<VolumeState> catch_up() = 0;
  virtual void cancel() = 0;
  virtual FollowerProgress progress() const = 0;

  // Any thread may use it. It fails before the copy is complete, and after into_tree().
  virtual CopyReader& files() = 0;

  // Requires a catch-up after the TakeStep, and ends the follower's use. Its cost does not depend
  // on the volume's size.
  virtual std::unique_ptr<VolumeTree> into_tree(const TreeOptions& options) = 0;
};

// Sees the state of each reply first. Its error ends the follower, with the copy and the progress
// as they were.
using StateCheck = std::function<Result<void>(const VolumeState&)>;

// The link outlives it. A cache serves one follower or tree at a time.
std::unique_ptr<Follower> create_follower(const VolumeCache& cache, VolumeLink& link,
                                          StateCheck check_state = nullptr);

}  // namespace quorate::volume
