// How a command is asked to end.
#pragma once

#include <chrono>
#include <csignal>

namespace quorate::child {

struct StopPolicy {
  // It takes the place of each SIGTERM. SIGINT goes to the command's process group.
  int signal = SIGTERM;
  // A start script often ends at the signal, and does not pass it on. Its descendants then get it,
  // and may run until this long after the request. With 0, they are killed at once.
  std::chrono::milliseconds time = {};
};

}  // namespace quorate::child
