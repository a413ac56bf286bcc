// Commits an owner's changes. Each commit has all changes up to one instant. What nobody waits for
// follows within 100 ms, on the shipper's own thread. Passing faults only delay.
//
// Threads: any.
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "clients/volume/link/volume_link.hpp"
#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

// Why nothing more can be committed.
struct ShippingFailure {
  // The volume has another owner or was restored, or a new ownership may succeed. Otherwise the
  // error is final.
  bool is_volume_lost = false;
  Error error;
};

struct ShipperOptions {
  MountId mount = 0;
  // Called at most once, on any thread that waits or commits, without a lock. It must not block.
  // From then on, no waiting call returns until release().
  std::function<void(const ShippingFailure&)> on_failure = {};
  // Called likewise after each commit.
  std::function<void()> on_commit = {};
  // Called once a commit has its changes, and before it is sent. It may hold the commit up.
  std::function<void()> before_commit = {};
};

class Shipper {
 public:
  // The destructor calls release() and commits nothing. All calls must have returned by then.
  virtual ~Shipper() = default;

  // Returns true once the cluster has all changes made before the call, and false only after
  // release(). It commits on this thread unless two commits are in flight. Waiters share a commit.
  [[nodiscard]] virtual bool wait_for_all() = 0;
  // The same, with a commit that begins after the call, even an empty one (see TakeStep).
  [[nodiscard]] virtual bool confirm_ownership() = 0;
  // The same, with a commit that ends the import.
  [[nodiscard]] virtual bool end_import() = 0;

  // For threads that must not block for long. The first two return a ticket for what
  // wait_for_all() and confirm_ownership() wait for, and have the shipper's thread commit at once.
  virtual std::uint64_t request_all() = 0;
  virtual std::uint64_t request_commit() = 0;
  // So many calls of request_all() are about to come. Until half of all have come, their commit
  // keeps a short distance from the last one: its cost hardly depends on how many share it.
  virtual void expect_tickets(std::size_t count) = 0;
  // Returns false after the limit, which may be 0, or after release().
  [[nodiscard]] virtual bool wait_for(std::uint64_t ticket, std::chrono::milliseconds limit) = 0;

  // Stops for good, and lets all waiting calls fail, the tree's too. Kill the command first.
  virtual void release() = 0;

  // For how long commits have been in flight without any of them ending.
  virtual std::chrono::milliseconds waiting_for() = 0;
  // As of the last response. An idle shipper asks once a second, to learn a new size limit.
  virtual VolumeState state() const = 0;
};

// The tree and the link outlive it. It fails at once unless the mount owns the tree's volume.
std::unique_ptr<Shipper> create_shipper(VolumeTree& tree, VolumeLink& link, ShipperOptions options);

}  // namespace quorate::volume
