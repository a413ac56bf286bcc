#include "clients/child/signal_relay.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "base/util/waiting.hpp"
#include "clients/child/keeper_messages.hpp"

namespace quorate::child {
namespace {

constexpr std::chrono::milliseconds kMaxHandlerDelay{200};
constexpr std::array kStopRequests{SIGHUP, SIGINT, SIGQUIT, SIGTERM};
constexpr std::array kJobStops{SIGTSTP, SIGTTIN, SIGTTOU};
constexpr std::array kFaults{SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP, SIGXCPU};

bool is_among(int number, std::span<const int> signals) {
  return std::ranges::find(signals, number) != signals.end();
}

KeeperOrder order_for(const siginfo_t& signal) {
  using Kind = KeeperOrder::Kind;
  if (signal.si_code == SI_QUEUE)
    return {.kind = Kind::queue_signal, .signal = signal.si_signo, .value = signal.si_value};
  // A terminal signals a whole process group.
  return {.kind = signal.si_code == SI_KERNEL ? Kind::signal_group : Kind::signal_command,
          .signal = signal.si_signo};
}

}  // namespace

constinit SignalRelay SignalRelay::instance;

SignalRelay& SignalRelay::of_process() {
  if (!std::exchange(instance.is_installed_, true)) instance.install();
  return instance;
}

void SignalRelay::install() {
  for (int number = 1; number < NSIG; ++number) {
    struct sigaction first = {};
    if (::sigaction(number, nullptr, &first) != 0) continue;
    if (first.sa_handler == SIG_IGN) ::sigaddset(&first_ignored_, number);
    if (number != SIGCHLD && !is_among(number, kJobStops)) catch_signal(number);
  }
  // If it were ignored, the id of a dead keeper could be reused while we still refer to it.
  std::signal(SIGCHLD, SIG_DFL);
  const sigset_t none{};
  ::pthread_sigmask(SIG_SETMASK, &none, &first_blocked_);
}

void SignalRelay::catch_signal(int number) {
  struct sigaction action = {};
  action.sa_flags = SA_RESTART | SA_SIGINFO;
  ::sigfillset(&action.sa_mask);
  action.sa_sigaction = [](int, siginfo_t* signal, void*) {
    const int error = errno;
    ++instance.running_handlers_;
    instance.handle(*signal);
    --instance.running_handlers_;
    errno = error;
  };
  ::sigaction(number, &action, nullptr);
}

void SignalRelay::handle(const siginfo_t& signal) {
  const int number = signal.si_signo;
  const int socket = socket_;
  const bool is_from_kernel = signal.si_code > 0;
  // Such as abort(), or the SIGPIPE of one of our sockets.
  const bool is_own = !is_from_kernel && (signal.si_pid == ::getpid() || signal.si_pid == keeper_);
  if (number == SIGCONT) was_continued_ = true;
  if (is_among(number, kFaults) && (is_from_kernel || is_own || socket < 0)) {
    std::signal(number, SIG_DFL);
    std::raise(number);
  } else if (number == SIGTTOU && is_from_kernel) {
    // After `stty tostop`, writing our log would raise it again and again.
    std::signal(number, SIG_IGN);
  } else if (socket >= 0) {
    if (!is_own) send_message(socket, order_for(signal));
    if (number == SIGINT || number == SIGTERM) has_relayed_stop_ = true;
  } else if (is_among(number, kStopRequests)) {
    // As under nohup.
    if (number == SIGHUP && ::sigismember(&first_ignored_, number) == 1) return;
    stop_signal_ = number;
    if (is_cancelling_) is_cancelled_ = true;
  }
}

void SignalRelay::set_cancelling(bool is_on) {
  is_cancelling_ = is_on;
  is_cancelled_ = false;
}

void SignalRelay::start_relaying(pid_t keeper, int socket) {
  keeper_ = keeper;
  socket_ = socket;
  for (const int number : kJobStops) catch_signal(number);
  if (is_stop_requested()) has_relayed_stop_ = true;
  if (const int number = stop_signal_.exchange(0); number != 0)
    send_message(socket, KeeperOrder{.kind = KeeperOrder::Kind::signal_command, .signal = number});
}

void SignalRelay::stop_relaying() {
  socket_ = -1;
  const auto deadline = std::chrono::steady_clock::now() + kMaxHandlerDelay;
  poll_until(deadline, std::chrono::milliseconds(1), [this] { return running_handlers_ == 0; });
}

bool SignalRelay::suspend(int signal, bool with_group) {
  was_continued_ = false;
  std::signal(signal, SIG_DFL);
  ::kill(with_group ? 0 : ::getpid(), signal);
  // Another thread may get the SIGCONT, a little later.
  const auto deadline = std::chrono::steady_clock::now() + kMaxHandlerDelay;
  poll_until(deadline, std::chrono::milliseconds(1), [this] { return was_continued_.load(); });
  catch_signal(signal);
  return was_continued_;
}

sigset_t SignalRelay::hold_for_exec() const {
  sigset_t all{};
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, nullptr);
  for (int number = 1; number < NSIG; ++number) {
    if (::sigismember(&first_ignored_, number) == 1) std::signal(number, SIG_IGN);
  }
  // Otherwise, another thread could note a request that the exec then forgets.
  std::signal(SIGTERM, [](int) { ::tgkill(::getpid(), ::getpid(), SIGTERM); });
  return first_blocked_;
}

void SignalRelay::restore_in_child() const {
  for (int number = 1; number < NSIG; ++number)
    std::signal(number, ::sigismember(&first_ignored_, number) == 1 ? SIG_IGN : SIG_DFL);
  ::sigprocmask(SIG_SETMASK, &first_blocked_, nullptr);
}

}  // namespace quorate::child
