#include "clients/child/process_tree.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>

#include "base/util/whole_number.hpp"

namespace quorate::child {
namespace {

constexpr int kMaxKillRounds = 100;

// Reading `stat` instead would block while the process closes a file of a paused mount in execve.
std::string status_field(const std::filesystem::path& process, std::string_view field) {
  return line_after(process / "status", field);
}

std::map<pid_t, std::vector<pid_t>> children_by_parent() {
  std::error_code error;
  if (std::filesystem::read_symlink("/proc/self", error) != std::to_string(::getpid())) return {};
  std::map<pid_t, std::vector<pid_t>> children;
  for (std::filesystem::directory_iterator entry("/proc", error), end; entry != end;
       entry.increment(error)) {
    const std::optional<pid_t> process = whole_number<pid_t>(entry->path().filename().string());
    if (!process) continue;
    if (const auto parent = whole_number<pid_t>(status_field(entry->path(), "PPid:\t")))
      children[*parent].push_back(*process);
  }
  return children;
}

}  // namespace

std::string line_after(const std::filesystem::path& file, std::string_view start) {
  std::ifstream lines(file);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(start)) return line.substr(start.size());
  }
  return {};
}

std::vector<ThreadState> threads_of(pid_t process) {
  const std::string tasks = "/proc/" + std::to_string(process) + "/task";
  std::vector<ThreadState> threads;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(tasks, error), end; entry != end;
       entry.increment(error)) {
    const std::optional<pid_t> id = whole_number<pid_t>(entry->path().filename().string());
    const std::string state = status_field(entry->path(), "State:\t");
    if (id && !state.empty()) threads.push_back({.id = *id, .state = state.front()});
  }
  return threads;
}

pid_t id_in_status(pid_t thread, std::string_view field) {
  return whole_number<pid_t>(
             status_field("/proc/" + std::to_string(thread), std::string(field) + ":\t"))
      .value_or(0);
}

bool descends_from(pid_t root, pid_t thread) {
  constexpr int kMaxGenerations = 100;
  for (int generation = 0; generation < kMaxGenerations && thread > 0; ++generation) {
    thread = id_in_status(thread, "PPid");
    if (thread == root) return true;
  }
  return false;
}

std::vector<pid_t> descendants_of(pid_t root, const std::set<pid_t>& spared) {
  std::map<pid_t, std::vector<pid_t>> children = children_by_parent();
  std::vector<pid_t> found{root};
  for (std::size_t next = 0; next < found.size(); ++next) {
    for (const pid_t process : children[found[next]]) {
      if (process != root && !spared.contains(process)) found.push_back(process);
    }
  }
  found.erase(found.begin());
  return found;
}

std::vector<pid_t> living_descendants_of(pid_t root, const std::set<pid_t>& spared) {
  std::vector<pid_t> found = descendants_of(root, spared);
  std::erase_if(found, [](pid_t process) {
    return std::ranges::all_of(threads_of(process),
                               [](ThreadState thread) { return thread.state == 'Z'; });
  });
  return found;
}

std::vector<pid_t> kill_descendants(pid_t root, const std::set<pid_t>& spared) {
  std::set<pid_t> seen;
  std::vector<pid_t> survivors;
  for (int round = 0; round < kMaxKillRounds; ++round) {
    const std::size_t seen_before = seen.size();
    for (const pid_t process : descendants_of(root, spared)) {
      if (seen.insert(process).second && ::kill(process, SIGKILL) != 0 && errno == EPERM)
        survivors.push_back(process);
    }
    if (seen.size() == seen_before) break;
  }
  return survivors;
}

}  // namespace quorate::child
