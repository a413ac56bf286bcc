// Freezes and kills containers through their cgroups, past Docker's daemon, which may hang:
// https://docs.kernel.org/admin-guide/cgroup-v2.html
// Each call searches the whole tree, so no path can be stale, whatever the driver or the parent.
//
// Threads: any. No call waits for the processes: one in a FUSE request runs no more code, but
// neither freezes nor ends before that request does.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate::volume {

using ContainerIds = std::set<std::string>;

// Error: precondition_failed, without cgroup v2, `cgroup.kill`, or the permission to use them.
Result<void> check_cgroups();
// Takes this process out of its service, so that systemd does not kill it together with the rest.
bool leave_own_cgroup();

// By id. A container that does not run usually has none.
std::map<std::string, std::filesystem::path> find_cgroups(const ContainerIds& containers);
// Returns false once its cgroup is removed, which can be long before the process is reaped.
bool is_in_cgroup(pid_t process);
// The ids of the containers that the thread may be in, from the outermost on.
std::vector<std::string> containers_around(pid_t thread);
bool is_in_container(pid_t thread, const ContainerIds& containers);
// Without those of the cgroups below it.
std::set<pid_t> processes_in(const std::filesystem::path& cgroup);
bool has_processes(const ContainerIds& containers);
void kill_containers(const ContainerIds& containers);

// Returns those that it has frozen, without those that were frozen already. It kills one that it
// cannot freeze.
ContainerIds freeze_containers(const ContainerIds& containers);
void thaw_containers(const ContainerIds& containers);

}  // namespace quorate::volume
