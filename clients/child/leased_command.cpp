#include "clients/child/leased_command.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <system_error>
#include <thread>
#include <utility>

#include "clients/child/child_program.hpp"
#include "clients/child/command_keeper.hpp"
#include "clients/child/exec_arguments.hpp"
#include "clients/child/keeper_messages.hpp"
#include "clients/child/lease_clock.hpp"
#include "clients/child/process_tree.hpp"

namespace quorate::child {
namespace {

constexpr timeval kMaxSendTime{.tv_sec = 1, .tv_usec = 0};
constexpr std::chrono::milliseconds kExitPause{2};

// Other threads were running at the fork, so this only makes system calls.
[[noreturn]] void become_keeper(const ExecArguments& arguments, int socket,
                                const CommandOptions& options) {
  const int device = ::fcntl(options.fuse_device, F_DUPFD, kKeeperDevice + 1);
  ::dup2(socket, kKeeperSocket);
  ::fcntl(kKeeperSocket, F_SETFD, 0);
  if (device >= 0) ::dup2(device, kKeeperDevice);
  // Unlike close_range(), this also works before Linux 5.9.
  ::closefrom((device >= 0 ? kKeeperDevice : kKeeperSocket) + 1);
  ::setrlimit(RLIMIT_NOFILE, &options.open_files);
  arguments.execute("/proc/self/exe");
  send_message(kKeeperSocket,
               KeeperReport{.kind = KeeperReport::Kind::cannot_run, .number = errno});
  ::_exit(EXIT_FAILURE);
}

}  // namespace

rlimit raise_open_files() {
  rlimit former = {};
  ::getrlimit(RLIMIT_NOFILE, &former);
  const rlimit most{.rlim_cur = former.rlim_max, .rlim_max = former.rlim_max};
  ::setrlimit(RLIMIT_NOFILE, &most);
  return former;
}

Result<void> LeasedCommand::start(CommandOptions options) {
  options_ = std::move(options);
  // Under another name and in its own group, the keeper survives a kill of all that is `quorate`.
  std::vector<std::string> words{"keeper", kKeeperArgument, options_.directory};
  words.insert(words.end(), options_.words.begin(), options_.words.end());
  const ExecArguments arguments(std::move(words));
  const std::vector<pid_t> earlier = descendants_of(::getpid());
  unrelated_ = {earlier.begin(), earlier.end()};
  std::array<int, 2> sockets{};
  // If the keeper is killed, this process inherits its children.
  if (::prctl(PR_SET_CHILD_SUBREAPER, 1) != 0 ||
      ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets.data()) != 0)
    return cannot_run(errno);
  socket_ = sockets[0];
  ::setsockopt(socket_, SOL_SOCKET, SO_SNDTIMEO, &kMaxSendTime, sizeof(kMaxSendTime));
  renew();
  const pid_t keeper = ::fork();
  const int error = errno;
  if (keeper == 0) {
    ::setpgid(0, 0);
    signals_.restore_in_child();
    become_keeper(arguments, sockets[1], options_);
  }
  ::close(sockets[1]);
  if (keeper < 0) {
    ::close(std::exchange(socket_, -1));
    return cannot_run(error);
  }
  keeper_ = keeper;
  signals_.start_relaying(keeper_, socket_);
  return {};
}

void LeasedCommand::renew() const {
  if (!options_.lease_left) return;
  // The clock is read first, so that a pause in between cannot extend the lease.
  const std::chrono::milliseconds now = since_boot();
  const KeeperOrder renewal{
      .lease_end = now + options_.lease_left(), .freezes = options_.freezes, .stop = options_.stop};
  send_message(socket_, renewal, MSG_DONTWAIT);
}

Result<std::optional<int>> LeasedCommand::poll() {
  using Kind = KeeperReport::Kind;
  if (!is_started()) return std::nullopt;
  renew();
  KeeperReport last;
  for (Received received{}; (received = receive_message(socket_, last)) != Received::nothing;) {
    if (received == Received::end) {
      // Its socket closes just before its children become ours.
      siginfo_t end{};
      ::waitid(P_PID, static_cast<id_t>(keeper_), &end, WEXITED | WNOWAIT);
      return fail(ErrorCode::io_error, "The command's keeper has ended, so the command is killed.");
    }
    leftovers_ = last.leftovers;
    if (last.kind == Kind::exited) return last.number;
    if (last.kind == Kind::cannot_run) return cannot_run(last.number);
    if (last.kind == Kind::cannot_freeze) {
      return fail(ErrorCode::io_error,
                  "The lease has ended and the command cannot be frozen, so it is killed. Run "
                  "quorate as root or as the user of all its processes, with /proc mounted.");
    }
    if (last.kind == Kind::lease_ended)
      return fail(ErrorCode::node_unavailable, "The lease has ended, so the command is killed.");
  }
  if (last.kind == Kind::continued) return std::nullopt;
  if (signals_.suspend(last.number, last.kind == Kind::job_stopped)) return std::nullopt;
  // Without a shell, the kernel has discarded our stop, as it would have discarded the command's.
  if (last.number == SIGTSTP || last.kind == Kind::stopped)
    send_message(socket_, KeeperOrder{.kind = KeeperOrder::Kind::signal_group, .signal = SIGCONT});
  return std::nullopt;
}

void LeasedCommand::terminate() const {
  send_message(socket_, KeeperOrder{.kind = KeeperOrder::Kind::signal_command, .signal = SIGTERM});
}

// The keeper does the same, but it may be paused or dead.
void LeasedCommand::kill() {
  if (!is_started()) return;
  signals_.stop_relaying();
  ::shutdown(socket_, SHUT_WR);
  kill_descendants(keeper_);
  siginfo_t end{};
  ::waitid(P_PID, static_cast<id_t>(keeper_), &end, WEXITED | WNOHANG | WNOWAIT);
  if (end.si_pid != 0 && end.si_status != EXIT_SUCCESS) kill_descendants(::getpid(), unrelated_);
}

void LeasedCommand::wait(std::chrono::milliseconds limit) {
  if (!is_started()) return;
  const std::chrono::milliseconds deadline = since_boot() + limit;
  while (::waitpid(keeper_, nullptr, WNOHANG) == 0 && since_boot() < deadline)
    std::this_thread::sleep_for(kExitPause);
  ::close(std::exchange(socket_, -1));
  keeper_ = 0;
}

bool LeasedCommand::is_gone() const {
  if (!is_started()) return true;
  siginfo_t end{};
  ::waitid(P_PID, static_cast<id_t>(keeper_), &end, WEXITED | WNOHANG | WNOWAIT);
  if (end.si_pid == 0) return false;
  std::set<pid_t> others = running_programs();
  others.insert(unrelated_.begin(), unrelated_.end());
  // The keeper gives up on processes that an outage holds, and this one inherits them.
  return living_descendants_of(::getpid(), others).empty();
}

void LeasedCommand::reap_others() const {
  reap_other_children(keeper_);
}

std::unexpected<Error> LeasedCommand::cannot_run(int error) const {
  return fail(ErrorCode::io_error, "Cannot run " + options_.words.front() + ": " +
                                       std::generic_category().message(error) + ".");
}

}  // namespace quorate::child
