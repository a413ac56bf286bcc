// Finds processes by their parents, in /proc. A process can leave its group, its session and its
// user, but not the tree below a subreaper (PR_SET_CHILD_SUBREAPER).
//
// Threads: any.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <set>
#include <vector>

namespace quorate::child {

// Returns the rest of the file's first line that has this start, or an empty text.
std::string line_after(const std::filesystem::path& file, std::string_view start);

struct ThreadState {
  pid_t id = 0;
  // As ps shows it.
  char state = 0;
};

// Returns nothing if the process is gone.
std::vector<ThreadState> threads_of(pid_t process);

// Reads a field of its status, such as "PPid". Returns 0 if the thread is gone.
pid_t id_in_status(pid_t thread, std::string_view field);

// Takes the id of any thread. False in any doubt.
bool descends_from(pid_t root, pid_t thread);

// Returns parents before their children, and omits the trees of `spared`. Returns nothing if /proc
// belongs to another PID namespace.
std::vector<pid_t> descendants_of(pid_t root, const std::set<pid_t>& spared = {});

// The same without those that have ended, and only wait for their parents.
std::vector<pid_t> living_descendants_of(pid_t root, const std::set<pid_t>& spared = {});

// Sends SIGKILL to them, and to those that they start meanwhile. Does not wait: a process in a FUSE
// request ends only with that request, but runs no more code. Returns those that this user may not
// kill.
std::vector<pid_t> kill_descendants(pid_t root, const std::set<pid_t>& spared = {});

}  // namespace quorate::child
