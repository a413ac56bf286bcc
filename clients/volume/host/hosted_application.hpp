// What the ownership protocol needs from its machine: the mounted directory, the command with its
// descendants, the relay, and signals.
//
// Threads: that of the protocol. Calls return promptly, except for write_back() and unmount().
#pragma once

#include <optional>
#include <string>

#include "clients/volume/relay/response_gate.hpp"

namespace quorate::volume {

class HostedApplication {
 public:
  virtual ~HostedApplication() = default;

  // Called in each round of every wait. Returns whether the user has asked the host to end.
  virtual bool poll_stop_request() = 0;
  // Tells the user what the host is doing, unless that is unchanged.
  virtual void announce(const std::string& status) = 0;

  // Mounts the tree and starts the command, once. The command is frozen when `time_left` has
  // passed, even if the caller is paused, and continues when poll() gives it more time.
  virtual Result<void> start(VolumeTree& tree, Shipper& shipper, ResponseGate gate,
                             std::function<std::chrono::milliseconds()> time_left) = 0;
  // Returns the exit code once the command has ended.
  virtual Result<std::optional<int>> poll() = 0;
  // Called on any thread after each commit, so that held responses need not poll their gate.
  virtual void note_commit() {}
  // Called on any thread. Whether new files miss the volume. If so, poll() ends the command.
  virtual bool is_unmounted() const { return false; }
  // Whether the command keeps failing, or cannot be killed, so that the ownership should end. It
  // does not run then.
  virtual bool gives_up() const { return false; }
  // Whether clients cannot reach it, and a standby is ready to do better. It may block briefly.
  virtual bool should_move() { return false; }
  // Asks the command to end. If it has not by its stop timeout, poll() returns a code anyway.
  virtual void terminate() = 0;
  // Afterwards, none of its processes runs any more code. May be called at any time, and again.
  virtual void kill() = 0;
  // After kill(): whether they are gone, and so have closed their files.
  virtual bool is_gone() = 0;
  // Makes the kernel write dirty mappings to the tree. Blocks as the tree does, on another thread.
  virtual Result<void> write_back() = 0;
  // Whether the relay still has responses to deliver.
  virtual bool has_responses() = 0;
  // The command is gone, its changes are committed, and the permit is valid. What it has sent may
  // still be delivered after close().
  virtual void keep_responses() {}
  // After kill(): closes the ports, and gives up the address. May be called without start().
  virtual void close() = 0;
  // After close(). Takes as long as the kernel needs to drop the files that it has cached.
  virtual void unmount() {}
};

}  // namespace quorate::volume
