#include "clients/mount/helper_pool.hpp"

#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <string>
#include <system_error>

namespace quorate::mount {
namespace {

constexpr std::size_t kMostHelpers = 4;
// A helper that takes longer has been paused, and holds SQLite's write lock.
constexpr int kJobTimeMs = 10'000;
constexpr std::uint64_t kSlowestHelperBytesPerMs = 2'000;

// Returns an errno. In a group of its own, the helper does not get the signals of a terminal.
int spawn_helper(int socket, pid_t& process) {
  posix_spawn_file_actions_t actions{};
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, socket, kHelperSocket);
  posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
  posix_spawnattr_t attributes{};
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  std::string name = "quorate";
  std::string command = kHelperCommand;
  const std::array<char*, 3> arguments{name.data(), command.data(), nullptr};
  const int error =
      posix_spawn(&process, "/proc/self/exe", &actions, &attributes, arguments.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  return error;
}

// Returns an empty text if there is no response in time.
std::string exchange(int socket, const std::string& request, int time_ms) {
  if (::send(socket, request.data(), request.size(), MSG_NOSIGNAL) < 0) return {};
  pollfd readable{.fd = socket, .events = POLLIN, .revents = 0};
  while (::poll(&readable, 1, time_ms) < 0 && errno == EINTR) continue;
  std::string response(kMostHelperMessageBytes, '\0');
  const ssize_t size = ::recv(socket, response.data(), response.size(), MSG_DONTWAIT);
  response.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
  return response;
}

}  // namespace

Result<void> HelperPool::run(const HelperJob& job, std::uint64_t bytes) {
  const Result<Helper> helper = take();
  if (!helper) return fail(helper);
  const std::string response = exchange(
      helper->socket, encode(job), kJobTimeMs + static_cast<int>(bytes / kSlowestHelperBytesPerMs));
  if (response.empty()) {
    end(*helper);
    return fail(ErrorCode::io_error, "A helper process has ended or stalled, and is replaced.");
  }
  {
    const std::lock_guard lock(mutex_);
    idle_.push_back(*helper);
  }
  is_free_.notify_one();
  if (response.front() == '+') return {};
  return fail(ErrorCode::io_error, "The helper process has failed: " + response.substr(1));
}

bool HelperPool::is_helper(pid_t process) const {
  const std::lock_guard lock(mutex_);
  return processes_.contains(process);
}

Result<HelperPool::Helper> HelperPool::take() {
  std::unique_lock lock(mutex_);
  // Each job has a time limit.
  is_free_.wait(lock, [this] { return !idle_.empty() || processes_.size() < kMostHelpers; });
  if (!idle_.empty()) {
    const Helper helper = idle_.back();
    idle_.pop_back();
    return helper;
  }
  std::array<int, 2> sockets{-1, -1};
  Helper helper;
  int error = ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets.data()) == 0
                  ? spawn_helper(sockets[1], helper.process)
                  : errno;
  ::close(sockets[1]);
  helper.socket = sockets[0];
  if (error == 0) {
    processes_.insert(helper.process);
    return helper;
  }
  ::close(helper.socket);
  return fail(ErrorCode::io_error,
              "Cannot start a helper process: " + std::generic_category().message(error) + ".");
}

void HelperPool::end(const Helper& helper) {
  ::kill(helper.process, SIGKILL);
  ::close(helper.socket);
  // Its files are closed by then, so that its locks are gone.
  siginfo_t ignored{};
  ::waitid(P_PID, static_cast<id_t>(helper.process), &ignored, WEXITED | WNOWAIT);
  {
    const std::lock_guard lock(mutex_);
    processes_.erase(helper.process);
  }
  ::waitpid(helper.process, nullptr, 0);
  is_free_.notify_one();
}

}  // namespace quorate::mount
