// Programs that run alongside the benchmark and end with it. One thread.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace quorate::bench {

class ChildProcess {
 public:
  // Starts command[0], looked up in PATH, with the other elements as arguments. Standard output and
  // error are appended to `output`. The process is killed when the benchmark dies, however that
  // happens. Throws if the process cannot be started.
  ChildProcess(const std::vector<std::string>& command, std::filesystem::path output);
  // Kills the process if it is still running.
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;

  pid_t pid() const { return pid_; }
  bool has_ended();

  // Returns the end of its output so far.
  std::string output() const;

  // Sends the signal and waits up to 30 seconds. Returns true if the process exited with 0.
  bool stop(int signal = SIGTERM);
  // Kills the process and waits until it is gone.
  void kill();
  // Runs the same command again. Precondition: the process has ended.
  void start_again();

 private:
  std::vector<std::string> command_;
  std::filesystem::path output_path_;
  pid_t pid_ = -1;
  int status_ = 0;
  bool ended_ = false;
};

// Runs the command to completion and returns the end of its output, without the last newline.
// Throws an exception with that output if the command does not exit with 0 within two minutes.
std::string run_to_end(const std::vector<std::string>& command,
                       const std::filesystem::path& output);

// Returns a free TCP port on 127.0.0.1, a different one on each call. Throws if there is none. One
// thread.
std::uint16_t free_port();

// Returns "127.0.0.1:PORT".
std::string loopback(std::uint16_t port);

// Default time limit of wait_until().
inline constexpr std::chrono::seconds kWaitLimit{30};

// Blocks until the condition holds, checking it every 20 ms. A condition that throws does not hold.
// Throws "... does not happen" with `what` and the children's output, after `limit` or as soon as
// one of the children has ended.
void wait_until(const std::string& what, const std::function<bool()>& condition,
                const std::vector<ChildProcess*>& children,
                std::chrono::seconds limit = kWaitLimit);

// The processes of one cluster, in start order. On destruction, kills those still running.
class ChildProcesses {
 public:
  // Starts another process, see ChildProcess.
  void start(const std::vector<std::string>& command, const std::filesystem::path& output);

  // Calls wait_until() with all processes as the children.
  void wait_for(const std::string& what, const std::function<bool()>& condition,
                std::chrono::seconds limit = kWaitLimit) const;

  std::vector<pid_t> pids() const;
  std::size_t count() const { return processes_.size(); }
  // Throws std::out_of_range if there is no such process.
  ChildProcess& at(std::size_t number) { return *processes_.at(number); }

 private:
  std::vector<std::unique_ptr<ChildProcess>> processes_;
};

}  // namespace quorate::bench
