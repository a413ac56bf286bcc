#include "server/remote/mount/child_command.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <system_error>

#include "server/telemetry/service_manager.hpp"

namespace quorate::mount {
namespace {

constexpr int kCannotRun = 127;
constexpr int kFirstSignalCode = 128;

// SQLite's set-up changes the time zone in `environ`.
std::vector<std::string> first_environment() {
  std::ifstream file("/proc/self/environ");
  std::vector<std::string> variables;
  for (std::string variable; std::getline(file, variable, '\0');) {
    // The command has no use for the mount's login, and must not report in its name.
    if (!variable.starts_with("QUORATE_TOKEN=") && !ServiceManager::is_own_variable(variable))
      variables.push_back(variable);
  }
  return variables;
}

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  pointers.reserve(texts.size() + 1);
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

void give_terminal_to(pid_t group) {
  const sighandler_t former = std::signal(SIGTTOU, SIG_IGN);
  ::tcsetpgrp(STDIN_FILENO, group);
  [[maybe_unused]] const sighandler_t ignored = std::signal(SIGTTOU, former);
}

[[noreturn]] void watch(int socket, pid_t group) {
  ::setpgid(0, 0);
  ::dup2(socket, STDIN_FILENO);
  ::close_range(STDOUT_FILENO, ~0U, 0);
  pollfd readable{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
  for (int time_ms = -1;;) {
    const int ready = ::poll(&readable, 1, time_ms);
    if (ready == 0 || (ready > 0 && ::read(STDIN_FILENO, &time_ms, sizeof(time_ms)) <= 0)) break;
  }
  ::kill(-group, SIGKILL);
  ::_exit(0);
}

std::unexpected<Error> cannot_run(const std::string& name, int error) {
  return fail(ErrorCode::io_error,
              "Cannot run " + name + ": " + std::generic_category().message(error) + ".");
}

}  // namespace

// Other threads are running, so the children only make system calls.
Result<void> ChildCommand::start(std::vector<std::string> words, const rlimit& open_files) {
  std::vector<std::string> variables = first_environment();
  const std::vector<char*> arguments = pointers_to(words);
  const std::vector<char*> environment = pointers_to(variables);
  has_terminal_ = ::tcgetpgrp(STDIN_FILENO) == ::getpgrp();
  std::array<int, 2> failure{};
  std::array<int, 2> life{};
  if (::pipe2(failure.data(), O_CLOEXEC) != 0 ||
      ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, life.data()) != 0)
    return cannot_run(words.front(), errno);
  const pid_t process = ::fork();
  if (process < 0) return cannot_run(words.front(), errno);
  if (process == 0) {
    ::setpgid(0, 0);
    if (has_terminal_) give_terminal_to(::getpid());
    ::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
    ::setrlimit(RLIMIT_NOFILE, &open_files);
    ::execvpe(arguments.front(), arguments.data(), environment.data());
    const int error = errno;
    [[maybe_unused]] const ssize_t written = ::write(failure[1], &error, sizeof(error));
    ::_exit(kCannotRun);
  }
  ::setpgid(process, process);
  process_ = process;
  if (::fork() == 0) watch(life[0], process);
  watched_ = life[1];
  ::close(life[0]);
  ::close(failure[1]);
  int error = 0;
  const bool has_failed = ::read(failure[0], &error, sizeof(error)) == sizeof(error);
  ::close(failure[0]);
  return has_failed ? cannot_run(words.front(), error) : Result<void>();
}

void ChildCommand::allow_for(std::chrono::milliseconds time) const {
  const int time_ms = std::max(0, static_cast<int>(time.count()));
  if (is_started()) ::send(watched_, &time_ms, sizeof(time_ms), MSG_NOSIGNAL | MSG_DONTWAIT);
}

void ChildCommand::pass_on(int signal) const {
  if (is_started()) ::kill(process_, signal);
}

// It stays a zombie, so that no other group can get its number.
std::optional<int> ChildCommand::exit_code() {
  siginfo_t end{};
  if (!is_started() ||
      ::waitid(P_PID, static_cast<id_t>(process_), &end, WEXITED | WNOHANG | WNOWAIT) != 0 ||
      end.si_pid == 0)
    return std::nullopt;
  return end.si_code == CLD_EXITED ? end.si_status : kFirstSignalCode + end.si_status;
}

void ChildCommand::kill() {
  if (!is_started()) return;
  ::kill(-process_, SIGKILL);
  ::close(watched_);
  if (has_terminal_) give_terminal_to(::getpgrp());
  process_ = 0;
}

}  // namespace quorate::mount
