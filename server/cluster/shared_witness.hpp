// The witness of --witness-lock: the third vote for two data nodes. It runs in the process that
// holds the lock on a directory that both nodes can reach.
//
// That directory may hang, as NFS does when its server is gone. Everything that touches it
// therefore runs on dedicated threads, and nothing else ever waits for them: not this process's
// data node, not the thread that reads from peers, and no timer. On file systems where locks fail,
// core/storage/log_epoch.hpp determines which process owns the witness.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>

#include "core/cluster/cluster_config.hpp"
#include "core/coordinator/coordinator.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

class SharedWitness {
 public:
  struct Options {
    std::filesystem::path directory;
    // Written into the lock file for operators to read.
    std::string holder;
    std::string cluster_id;
    CoreLimits limits;
    Timing timing;
    LocalTransport& transport;
    MultiDbCoordinator& coordinator;
    // Returns the membership known to this process's data node. Called on the witness's thread.
    std::function<std::optional<Membership>()> committed_membership;
    std::function<ConsistencyMode()> mode;
  };

  // Starts watching the lock. Everything that the options refer to must outlive stop().
  explicit SharedWitness(Options options);
  // Calls stop().
  ~SharedWitness();
  SharedWitness(const SharedWitness&) = delete;

  // Returns the committed membership as known to the witness, or nullopt if it does not run here or
  // a change is in progress. Any thread; returns at once.
  std::optional<Membership> committed_membership() const;

  // Stops the witness in this process. Waits only briefly for a directory that hangs. Idempotent.
  void stop();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace quorate
