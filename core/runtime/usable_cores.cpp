#include "core/runtime/usable_cores.hpp"

#include <algorithm>
#include <fstream>
#include <string>
#include <thread>

namespace quorate {

std::size_t cores_of_group(const std::filesystem::path& root, std::string_view group) {
  std::size_t least = 0;
  while (true) {
    std::ifstream limit(root / std::filesystem::path(group).relative_path() / "cpu.max");
    // Both in microseconds, or "max" if there is no limit.
    std::size_t quota = 0;
    std::size_t period = 0;
    if (limit >> quota >> period && quota != 0 && period != 0) {
      const std::size_t cores = (quota + period - 1) / period;
      least = least == 0 ? cores : std::min(least, cores);
    }
    if (group.empty()) return least;
    group = group.substr(0, group.rfind('/') == group.npos ? 0 : group.rfind('/'));
  }
}

std::size_t usable_cores() {
  std::size_t cores = std::max(1U, std::thread::hardware_concurrency());
  std::ifstream groups("/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    if (!line.starts_with("0::")) continue;
    const std::size_t limit = cores_of_group("/sys/fs/cgroup", std::string_view(line).substr(3));
    if (limit != 0) cores = std::min(cores, limit);
  }
  return cores;
}

std::size_t usual_threads() {
  static const std::size_t threads = std::clamp<std::size_t>(usable_cores(), 2, 32);
  return threads;
}

}  // namespace quorate
