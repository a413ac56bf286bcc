// The keeper is the process between the holder of a lease and its command. It adopts the command's
// orphans, delivers signals, and lends it the terminal. It kills all descendants when the command,
// the holder or the lease ends, so that happens also if the holder is killed or paused. If the
// holder asks for it, the end of the lease only freezes them, and a request to stop leaves them
// some time (stop_policy.hpp).
#pragma once

#include <string>
#include <vector>

namespace quorate::child {

// The first argument of the keeper; the working directory or an empty text follows, and then
// the command.
inline constexpr const char* kKeeperArgument = "--keep-command";

// The keeper's main function. Only LeasedCommand starts it. Returns the keeper's own exit code.
int run_keeper(const std::vector<std::string>& arguments);

}  // namespace quorate::child
