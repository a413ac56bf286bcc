#include "clients/child/process_freezer.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <ranges>

#include "base/util/waiting.hpp"
#include "clients/child/process_tree.hpp"

namespace quorate::child {
namespace {

constexpr int kMaxFreezeRounds = 100;
constexpr std::chrono::microseconds kStopCheckPause{200};

bool has_no_running_thread(pid_t process) {
  return std::ranges::count(threads_of(process), 'R', &ThreadState::state) == 0;
}

}  // namespace

bool ProcessFreezer::freeze() {
  is_frozen_ = true;
  std::vector<pid_t> processes = descendants_of(::getpid());
  const SteadyTime deadline = SteadyTime::clock::now() + kFreezeTime;
  std::set<pid_t> seen;
  for (int round = 0; round < kMaxFreezeRounds; ++round) {
    const std::size_t seen_before = seen.size();
    for (const pid_t process : processes) {
      if (!seen.insert(process).second) continue;
      // A signal to the process may go to a thread in a held request, and then stops no other.
      for (const ThreadState& thread : threads_of(process)) {
        if (thread.state == 'T' || thread.state == 'Z') continue;
        if (::tgkill(process, thread.id, SIGSTOP) != 0 && errno == EPERM) return false;
        stopped_.insert(process);
      }
      // A parent that wakes in wait() looks at its children once more before it stops.
      poll_until(deadline, kStopCheckPause, [process] { return has_no_running_thread(process); });
    }
    if (seen.size() == seen_before) return !seen.empty();
    processes = descendants_of(::getpid());
  }
  return false;
}

void ProcessFreezer::thaw() {
  const std::vector<pid_t> processes = descendants_of(::getpid());
  for (const pid_t process : processes | std::views::reverse) {
    if (stopped_.contains(process)) ::kill(process, SIGCONT);
  }
  stopped_.clear();
  is_frozen_ = false;
}

}  // namespace quorate::child
