#include "clients/volume/compose/container_terminals.hpp"

#include "clients/child/process_tree.hpp"
#include "clients/volume/compose/container_cgroups.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::seconds kProcessMemory{1};
constexpr std::chrono::milliseconds kTerminalStartTime{1};

}  // namespace

ContainerTerminals::State ContainerTerminals::look() {
  const std::set<pid_t> present = processes_in(cgroup_);
  if (!present.contains(init_)) return State::ended;
  const MutexLock lock(mutex_);
  if (const SteadyTime now = SteadyTime::clock::now(); now >= forget_at_) {
    children_ = {init_};
    forget_at_ = now + kProcessMemory;
  }
  for (const pid_t each : present) {
    if (children_.contains(each)) continue;
    if (const pid_t parent = child::id_in_status(each, "PPid");
        parent != 0 && !present.contains(parent))
      return State::open;
    children_.insert(each);
  }
  return State::none;
}

bool ContainerTerminals::has_any_lately() {
  const SteadyTime now = SteadyTime::clock::now();
  if (now < has_none_until_.load()) return false;
  if (look() == State::open) return true;
  has_none_until_ = now + kTerminalStartTime;
  return false;
}

bool ContainerTerminals::is_of_service(pid_t thread) const {
  return child::id_in_status(thread, "Tgid") == init_ || child::descends_from(init_, thread);
}

}  // namespace quorate::volume
