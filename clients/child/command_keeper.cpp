#include "clients/child/command_keeper.hpp"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/timerfd.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <iostream>
#include <optional>
#include <utility>

#include "base/files/file.hpp"
#include "clients/child/exec_arguments.hpp"
#include "clients/child/keeper_messages.hpp"
#include "clients/child/lease_clock.hpp"
#include "clients/child/process_freezer.hpp"
#include "clients/child/process_tree.hpp"

namespace quorate::child {
namespace {

// As in a shell.
constexpr int kFirstSignalCode = 128;
constexpr std::size_t kMaxSignalsAtOnce = 1'024;
constexpr std::chrono::seconds kMaxReapTime{10};
constexpr int kReapPauseMs = 100;
constexpr std::chrono::milliseconds kRefreezePause{500};

class CommandKeeper {
 public:
  // With all signals blocked, only SIGKILL ends the keeper, and it may assign the terminal.
  explicit CommandKeeper(std::string directory) : directory_(std::move(directory)) {
    sigset_t signals{};
    ::sigfillset(&signals);
    ::sigprocmask(SIG_SETMASK, &signals, &first_mask_);
    ::sigemptyset(&signals);
    ::sigaddset(&signals, SIGCHLD);
    child_events_ = ::signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK);
  }

  void run(const std::vector<std::string>& words) {
    for (;; wait_for_news()) {
      const std::optional<std::vector<KeeperOrder>> signals = read_orders();
      if (!signals) break;
      if (undelivered_.size() < kMaxSignalsAtOnce)
        undelivered_.insert(undelivered_.end(), signals->begin(), signals->end());
      if (!lease_end_ || since_boot() < *lease_end_) {
        if (command_ == 0 && !start(words)) return report(Report::cannot_run, errno);
        if (freezer_.is_frozen()) freezer_.thaw();
        refreeze_at_.reset();
        for (const KeeperOrder& order : std::exchange(undelivered_, {})) deliver(order);
      } else if (!freezes_ || !keep_frozen()) {
        report(freezes_ ? Report::cannot_freeze : Report::lease_ended);
        break;
      }
      if (!follow_children()) break;
    }
    if (command_ != 0) end_all();
  }

 private:
  using Report = KeeperReport::Kind;

  // A paused holder reads nothing, and must not block the keeper.
  static void report(Report kind, int number = 0, std::size_t leftovers = 0) {
    const KeeperReport message{.kind = kind, .number = number, .leftovers = leftovers};
    send_message(kKeeperSocket, message, MSG_DONTWAIT);
  }

  // Applies the renewals, and returns the other orders, or nullopt if the holder is gone.
  std::optional<std::vector<KeeperOrder>> read_orders() {
    std::vector<KeeperOrder> signals;
    for (KeeperOrder order; signals.size() < kMaxSignalsAtOnce;) {
      const Received received = receive_message(kKeeperSocket, order);
      if (received == Received::end) return std::nullopt;
      if (received == Received::nothing) break;
      if (order.kind == KeeperOrder::Kind::renew) {
        lease_end_ = order.lease_end;
        freezes_ = order.freezes;
        stop_ = order.stop;
      } else {
        signals.push_back(order);
      }
    }
    return signals;
  }

  // Others may send SIGCONT, as systemd does with each SIGTERM.
  bool keep_frozen() {
    if (refreeze_at_ && since_boot() < *refreeze_at_) return true;
    refreeze_at_ = since_boot() + kRefreezePause;
    return command_ == 0 || freezer_.freeze();
  }

  void wait_for_news() const {
    if (lease_end_) {
      const std::chrono::milliseconds due = refreeze_at_.value_or(*lease_end_);
      const auto seconds = std::chrono::floor<std::chrono::seconds>(due);
      itimerspec time{};
      time.it_value.tv_sec = seconds.count();
      time.it_value.tv_nsec = std::chrono::nanoseconds(due - seconds).count();
      ::timerfd_settime(lease_timer_, TFD_TIMER_ABSTIME, &time, nullptr);
    }
    std::array<pollfd, 3> sources{
        {{kKeeperSocket, POLLIN, 0}, {lease_timer_, POLLIN, 0}, {child_events_, POLLIN, 0}}};
    ::poll(sources.data(), sources.size(), -1);
    take_child_event(0);
  }

  void take_child_event(int timeout_ms) const {
    pollfd source{child_events_, POLLIN, 0};
    ::poll(&source, 1, timeout_ms);
    signalfd_siginfo event{};
    [[maybe_unused]] const ssize_t size = ::read(child_events_, &event, sizeof(event));
  }

  // If it returns false, errno says why. In the holder's process group, the command would get each
  // signal to that group twice.
  bool start(const std::vector<std::string>& words) {
    if (child_events_ < 0 || lease_timer_ < 0 || ::prctl(PR_SET_CHILD_SUBREAPER, 1) != 0)
      return false;
    const ExecArguments arguments(words);
    const sighandler_t first_child_action = std::signal(SIGCHLD, SIG_DFL);
    command_ = ::fork();
    if (command_ < 0) return false;
    ::setpgid(command_, command_);
    if (command_ > 0) return true;
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (is_interactive()) move_terminal(holder_group_, ::getpid());
    std::signal(SIGCHLD, first_child_action);
    ::sigprocmask(SIG_SETMASK, &first_mask_, nullptr);
    // With the device open, a request to a dead file system would wait for ever.
    close_device();
    if (directory_.empty() || ::chdir(directory_.c_str()) == 0)
      arguments.execute(words.front().c_str());
    report(Report::cannot_run, errno);
    ::_exit(EXIT_FAILURE);
  }

  void close_device() const {
    if (has_device_) ::close(kKeeperDevice);
  }

  // Any other command gets the terminal only once it uses it, because a pager may need it.
  static bool is_interactive() {
    struct stat output = {};
    return ::isatty(STDIN_FILENO) == 1 && ::fstat(STDOUT_FILENO, &output) == 0 &&
           !S_ISFIFO(output.st_mode);
  }

  bool has_terminal(pid_t group) const {
    return terminal_.is_open() && ::tcgetpgrp(terminal_.descriptor()) == group;
  }

  bool move_terminal(pid_t from, pid_t to) const {
    return has_terminal(from) && ::tcsetpgrp(terminal_.descriptor(), to) == 0;
  }

  void deliver(const KeeperOrder& order) {
    using Order = KeeperOrder::Kind;
    // Its id may belong to another process by now.
    if (exit_code_) return;
    if (order.signal == SIGTERM || order.signal == SIGINT)
      leftovers_end_ = since_boot() + stop_.time;
    last_signal_ = order.signal;
    if (order.signal == SIGCONT) {
      if (is_interactive()) move_terminal(holder_group_, command_);
      ::kill(-command_, SIGCONT);
    } else if (order.signal == SIGTERM && stop_.signal == SIGINT) {
      // A shell leaves this one to the program that it waits for, as after Ctrl-C.
      has_interrupted_group_ = ::kill(-command_, SIGINT) == 0;
    } else if (order.kind == Order::queue_signal) {
      ::sigqueue(command_, order.signal, order.value);
    } else {
      ::kill(order.kind == Order::signal_group ? -command_ : command_,
             order.signal == SIGTERM ? stop_.signal : order.signal);
    }
  }

  // Reaps orphans. Returns false once the command has ended, and its descendants have had their
  // time.
  bool follow_children() {
    for (int status = 0;;) {
      const pid_t process = ::waitpid(-1, &status, WNOHANG | WUNTRACED | WCONTINUED);
      if (process <= 0) {
        if (!exit_code_ || (process == 0 && has_signalled_leftovers_ && has_time_left()))
          return true;
        report(Report::exited, *exit_code_,
               process == 0 ? living_descendants_of(::getpid()).size() : 0);
        return false;
      }
      if (exit_code_ || process != command_) continue;
      if (WIFSTOPPED(status)) {
        if (!freezer_.is_frozen()) follow_stop(WSTOPSIG(status));
      } else if (WIFCONTINUED(status)) {
        refreeze_at_.reset();
        report(Report::continued);
        wake_holder();
      } else {
        follow_end(status);
      }
    }
  }

  void follow_end(int status) {
    exit_code_ = WIFEXITED(status) ? WEXITSTATUS(status) : kFirstSignalCode + WTERMSIG(status);
    // A script also ends at a signal that was meant for its application. And a terminal or `kill`
    // reaches it without us.
    const std::array asking{last_signal_, SIGHUP, SIGINT, SIGQUIT, SIGTERM};
    if (WIFSIGNALED(status) && std::ranges::count(asking, WTERMSIG(status)) > 0 && !leftovers_end_)
      leftovers_end_ = since_boot() + stop_.time;
    if (!has_time_left()) return;
    wake_holder();
    for (const pid_t process : living_descendants_of(::getpid())) {
      const bool has_got_it = has_interrupted_group_ && ::getpgid(process) == command_;
      has_signalled_leftovers_ |= has_got_it || ::kill(process, stop_.signal) == 0;
    }
  }

  bool has_time_left() const { return leftovers_end_ && since_boot() < *leftovers_end_; }

  void follow_stop(int signal) {
    const bool wants_terminal = terminal_.is_open() && (signal == SIGTTIN || signal == SIGTTOU);
    if (wants_terminal && move_terminal(holder_group_, command_)) {
      ::kill(-command_, SIGCONT);
      return;
    }
    const bool is_of_job = wants_terminal || has_terminal(command_);
    // A debugger or a throttle means only the command. But some editors answer Ctrl-Z with SIGSTOP.
    if (signal == SIGSTOP && !is_of_job) return;
    is_stopped_ = true;
    report(is_of_job ? Report::job_stopped : Report::stopped, signal == SIGSTOP ? SIGTSTP : signal);
  }

  // The holder stops with the command, which may then continue or end without it.
  void wake_holder() {
    if (std::exchange(is_stopped_, false) && ::getppid() == holder_) ::kill(holder_, SIGCONT);
  }

  void end_all() {
    // After that wait, the id may be another group's.
    if (!has_signalled_leftovers_) ::kill(-command_, SIGKILL);
    const std::vector<pid_t> survivors = kill_descendants(::getpid());
    close_device();
    move_terminal(command_, holder_group_);
    wake_holder();
    for (const pid_t process : survivors) {
      std::cerr << "quorate: Cannot kill the command's process " << process
                << ", because it belongs to another user. Run quorate as root or as that user.\n";
    }
    // A search can miss a process whose parent is just ending, so only ECHILD is proof.
    for (const auto deadline = since_boot() + kMaxReapTime; since_boot() < deadline;) {
      const pid_t reaped = ::waitpid(-1, nullptr, WNOHANG);
      if (reaped < 0) return;
      if (reaped > 0) continue;
      kill_descendants(::getpid());
      take_child_event(kReapPauseMs);
    }
  }

  const std::string directory_;
  // It is checked before anything is opened.
  const bool has_device_ = ::fcntl(kKeeperDevice, F_GETFD) == 0;
  const pid_t holder_ = ::getppid();
  const pid_t holder_group_ = ::getpgid(holder_);
  const File terminal_{"/dev/tty", O_RDONLY | O_NONBLOCK};
  const int lease_timer_ = ::timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
  int child_events_ = -1;
  sigset_t first_mask_{};
  std::optional<std::chrono::milliseconds> lease_end_;
  bool freezes_ = false;
  ProcessFreezer freezer_;
  std::optional<std::chrono::milliseconds> refreeze_at_;
  // Signals wait while the command is frozen, since SIGCONT may be among them.
  std::vector<KeeperOrder> undelivered_;
  // Also the id of its process group.
  pid_t command_ = 0;
  bool is_stopped_ = false;
  StopPolicy stop_;
  // Set by a request to stop.
  std::optional<std::chrono::milliseconds> leftovers_end_;
  std::optional<int> exit_code_;
  int last_signal_ = 0;
  bool has_interrupted_group_ = false;
  bool has_signalled_leftovers_ = false;
};

}  // namespace

int run_keeper(const std::vector<std::string>& arguments) {
  if (arguments.size() < 2 || ::fcntl(kKeeperSocket, F_SETFD, FD_CLOEXEC) != 0) return EXIT_FAILURE;
  ::prctl(PR_SET_NAME, "keeper");
  CommandKeeper(arguments.front()).run({arguments.begin() + 1, arguments.end()});
  return EXIT_SUCCESS;
}

}  // namespace quorate::child
