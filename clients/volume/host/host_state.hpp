// What a host remembers from one ownership to the next. See host_restart.hpp.
//
// Threads: the main thread, but any may use `exits`.
#pragma once

#include <chrono>
#include <string>

#include "clients/child/exit_log.hpp"
#include "clients/child/failure_streak.hpp"

namespace quorate::volume {

struct HostState {
  // See StandbyOptions.
  bool yields = false;
  // Of its command, or of the project for which it has left the volume.
  child::FailureStreak failures = {};
  // The path of that project, or empty.
  std::string failed_project = {};
  child::ExitLog exits = {};
  // See OwnerWatch::Link.
  std::chrono::milliseconds stays_stuck_until{0};
};

}  // namespace quorate::volume
