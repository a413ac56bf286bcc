#include "server/cli/mode_check.hpp"

#include <unistd.h>

#include <csignal>
#include <string>

#include "base/util/waiting.hpp"

namespace quorate {

void ModeCheck::start(const Cluster& cluster, ConsistencyMode given) {
  thread_ = std::jthread([this, &cluster, given](const std::stop_token& stop) {
    constexpr std::chrono::milliseconds kLookPause{5};
    while (!cluster.check_ready()) {
      if (!sleep_unless_stopped(stop, kLookPause)) return;
    }
    if (const ConsistencyMode mode = cluster.known_mode(); mode != given) {
      other_mode_ = mode;
      ::kill(::getpid(), SIGTERM);
    }
  });
}

Result<void> ModeCheck::finish() {
  thread_ = {};
  if (!other_mode_) return {};
  return fail(ErrorCode::malformed_request,
              "The cluster's mode is " + std::string(to_string(*other_mode_)) +
                  ", and this node sets another. Start it without --mode. To switch the cluster, "
                  "run `quorate config set mode MODE`.");
}

}  // namespace quorate
