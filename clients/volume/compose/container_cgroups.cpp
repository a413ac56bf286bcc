#include "clients/volume/compose/container_cgroups.hpp"

#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <fstream>
#include <iterator>

#include "base/files/file.hpp"
#include "clients/child/process_tree.hpp"

namespace quorate::volume {
namespace {

constexpr const char* kCgroupRoot = "/sys/fs/cgroup";
constexpr const char* kFenceCgroup = "/sys/fs/cgroup/quorate-fences";

bool write_to_cgroup(const std::filesystem::path& file, std::string_view text) {
  const File opened(file, O_WRONLY);
  return opened.is_open() &&
         ::write(opened.descriptor(), text.data(), text.size()) == std::ssize(text);
}

// The driver systemd names it docker-ID.scope, and cgroupfs just ID.
std::string container_of_cgroup(const std::filesystem::path& cgroup) {
  const std::string name = cgroup.stem();
  return name.substr(name.rfind('-') + 1);
}

// Empty if the process is gone.
std::string cgroup_of_process(pid_t process) {
  return child::line_after("/proc/" + std::to_string(process) + "/cgroup", "0::");
}

bool make_fence_cgroup() {
  return ::mkdir(kFenceCgroup, S_IRWXU) == 0 || errno == EEXIST;
}

}  // namespace

Result<void> check_cgroups() {
  const auto refuse = [](const std::string& what) {
    return fail(ErrorCode::precondition_failed,
                "--compose requires " + what + ", to stop containers when the lease ends.");
  };
  if (struct statfs system{};
      ::statfs(kCgroupRoot, &system) != 0 || system.f_type != CGROUP2_SUPER_MAGIC)
    return refuse(std::string("cgroup v2 at ") + kCgroupRoot);
  if (!make_fence_cgroup()) return refuse(std::string("write access to ") + kCgroupRoot);
  if (::access((std::string(kFenceCgroup) + "/cgroup.kill").c_str(), F_OK) != 0)
    return refuse("Linux 5.14 or later");
  return {};
}

bool leave_own_cgroup() {
  return make_fence_cgroup() && write_to_cgroup(std::string(kFenceCgroup) + "/cgroup.procs", "0");
}

// Cgroups vanish meanwhile, so an error ends only the search of one directory.
std::map<std::string, std::filesystem::path> find_cgroups(const ContainerIds& containers) {
  std::map<std::string, std::filesystem::path> found;
  std::vector<std::filesystem::path> parents{kCgroupRoot};
  while (!parents.empty() && found.size() < containers.size()) {
    std::error_code error;
    std::filesystem::directory_iterator each(parents.back(), error);
    parents.pop_back();
    for (; !error && each != std::filesystem::directory_iterator(); each.increment(error)) {
      if (std::error_code gone; !each->is_directory(gone)) continue;
      if (const std::string id = container_of_cgroup(each->path()); containers.contains(id)) {
        found[id] = each->path();
      } else {
        parents.push_back(each->path());
      }
    }
  }
  return found;
}

bool is_in_cgroup(pid_t process) {
  const std::string cgroup = cgroup_of_process(process);
  return !cgroup.empty() && !cgroup.ends_with(" (deleted)");
}

std::vector<std::string> containers_around(pid_t thread) {
  std::vector<std::string> ids;
  std::ranges::transform(std::filesystem::path(cgroup_of_process(thread)), std::back_inserter(ids),
                         container_of_cgroup);
  return ids;
}

bool is_in_container(pid_t thread, const ContainerIds& containers) {
  return std::ranges::any_of(containers_around(thread),
                             [&](const std::string& id) { return containers.contains(id); });
}

std::set<pid_t> processes_in(const std::filesystem::path& cgroup) {
  std::ifstream listing(cgroup / "cgroup.procs");
  return {std::istream_iterator<pid_t>(listing), std::istream_iterator<pid_t>()};
}

bool has_processes(const ContainerIds& containers) {
  return std::ranges::any_of(find_cgroups(containers), [](const auto& each) {
    return child::line_after(each.second / "cgroup.events", "populated ") == "1";
  });
}

void kill_containers(const ContainerIds& containers) {
  for (const auto& [id, cgroup] : find_cgroups(containers))
    write_to_cgroup(cgroup / "cgroup.kill", "1");
}

ContainerIds freeze_containers(const ContainerIds& containers) {
  ContainerIds frozen;
  for (const auto& [id, cgroup] : find_cgroups(containers)) {
    if (child::line_after(cgroup / "cgroup.freeze", "") == "1") continue;
    if (write_to_cgroup(cgroup / "cgroup.freeze", "1")) {
      frozen.insert(id);
    } else {
      write_to_cgroup(cgroup / "cgroup.kill", "1");
    }
  }
  return frozen;
}

void thaw_containers(const ContainerIds& containers) {
  for (const auto& [id, cgroup] : find_cgroups(containers))
    write_to_cgroup(cgroup / "cgroup.freeze", "0");
}

}  // namespace quorate::volume
