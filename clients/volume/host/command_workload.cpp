#include "clients/volume/host/command_workload.hpp"

#include <unistd.h>

#include "clients/child/process_tree.hpp"

namespace quorate::volume {

Result<void> CommandWorkload::start(WorkloadSurroundings surroundings) {
  return command_.start({.words = host_.command,
                         .open_files = surroundings.open_files,
                         .lease_left = surroundings.lease_left,
                         .freezes = true,
                         .stop = {.signal = host_.supervision.stop_signal, .time = stop_timeout()},
                         .fuse_device = surroundings.fuse_device,
                         .directory = host_.working_directory},
                        surroundings.cluster, state_.failures);
}

Result<std::optional<int>> CommandWorkload::poll() {
  Result<std::optional<int>> code = command_.poll();
  state_.failures = command_.failures();
  return code;
}

void CommandWorkload::close() {
  constexpr std::chrono::seconds kMaxKeeperExitTime{2};
  command_.process().wait(kMaxKeeperExitTime);
}

bool CommandWorkload::contains(pid_t thread) const {
  return child::descends_from(::getpid(), thread);
}

}  // namespace quorate::volume
