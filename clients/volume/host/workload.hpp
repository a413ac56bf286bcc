// What a host runs on its volume: a command, or a project of containers.
//
// Threads: the main thread, but any may call the const functions and prepare_reading(). After
// stand_by(), calls return promptly.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>

#include "clients/child/supervised_command.hpp"
#include "clients/volume/host/held_output.hpp"
#include "clients/volume/relay/response_gate.hpp"
#include "clients/volume/sync/follower.hpp"
#include "protocol/reports/application_report.hpp"

namespace quorate::volume {

// Any thread may call its functions.
struct WorkloadSurroundings {
  // It outlives the workload.
  VolumeTree* tree = nullptr;
  // Valid during start().
  const ResponseGate* gate = nullptr;
  // Nothing of the workload may run after this time, until it grows again.
  std::function<std::chrono::milliseconds()> lease_left;
  child::ClusterQuestions cluster;
  // See CommandOptions.
  int fuse_device = -1;
  rlimit open_files = {};
};

class Workload {
 public:
  virtual ~Workload() = default;

  // Keeps it from running on this machine until start(). Called once the directory has no files of
  // its own, and before the host waits for anything. May be called again.
  virtual Result<void> stand_by() { return {}; }
  // Called in each round of a standby.
  virtual void follow(Follower& /*follower*/) {}
  // Called in each round of every wait.
  virtual void reap_others() = 0;

  virtual Result<void> start(WorkloadSurroundings surroundings) = 0;
  // See CallerHooks::before_reading. It may come before start().
  virtual void prepare_reading(InodeId /*inode*/, pid_t /*thread*/) {}
  // Null unless it has one. That holds from stand_by() on, and any thread may ask.
  virtual HeldOutput* held_output() { return nullptr; }
  // As those of HostedApplication.
  virtual Result<std::optional<int>> poll() = 0;
  virtual bool gives_up() const = 0;
  virtual void terminate() = 0;
  virtual void kill() = 0;
  virtual bool is_gone() = 0;
  virtual void close() = 0;

  // From a request to end until the kill.
  virtual std::chrono::milliseconds stop_timeout() const = 0;
  // Whether the thread is one of those that end with the ownership.
  virtual bool contains(pid_t thread) const = 0;
  // See MountReport.
  virtual ApplicationReport report() const = 0;
  virtual std::string problem() const { return {}; }
  virtual std::vector<ProjectReport> projects() const { return {}; }
};

}  // namespace quorate::volume
