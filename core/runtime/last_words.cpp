#include "core/runtime/last_words.hpp"

#include <unistd.h>

#include <array>
#include <csignal>
#include <ctime>
#include <memory>
#include <mutex>
#include <utility>

namespace quorate {
namespace {

// SIGBUS is missing because it is the disk's fault.
constexpr std::array kCrashSignals{SIGSEGV, SIGABRT, SIGFPE, SIGILL, SIGTRAP};
constexpr timespec kTimeToSend{.tv_sec = 0, .tv_nsec = 500'000'000};
constexpr unsigned kLongestCrashSeconds = 2;
constexpr std::size_t kSignalStackBytes = 256UL * 1024;

thread_local LastWords* current_words = nullptr;
std::array<struct sigaction, NSIG> former_actions;

void end_process_soon() {
  sigset_t alarm_only;
  sigemptyset(&alarm_only);
  sigaddset(&alarm_only, SIGALRM);
  pthread_sigmask(SIG_UNBLOCK, &alarm_only, nullptr);
  std::signal(SIGALRM, SIG_DFL);
  alarm(kLongestCrashSeconds);
}

void on_crash(int number, siginfo_t* info, void*) {
  const bool is_fault = info->si_code > 0;
  if (current_words != nullptr && (is_fault || info->si_pid == getpid())) {
    end_process_soon();
    LastWords::say();
    nanosleep(&kTimeToSend, nullptr);
    alarm(0);
  }
  sigaction(number, &former_actions[static_cast<std::size_t>(number)], nullptr);
  // A fault happens again by itself, with its address. A trap does not.
  if (!is_fault || number == SIGTRAP) raise(number);
}

void handle_crashes() {
  struct sigaction action{};
  action.sa_sigaction = on_crash;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  for (const int number : kCrashSignals)
    sigaction(number, &action, &former_actions[static_cast<std::size_t>(number)]);
}

// After a stack overflow, the handler needs a stack of its own. Sanitizers bring theirs.
class SignalStack {
 public:
  SignalStack() {
    static std::once_flag once;
    std::call_once(once, handle_crashes);
    stack_t stack{};
    if (sigaltstack(nullptr, &stack) != 0 || stack.ss_flags != SS_DISABLE) return;
    memory_ = std::make_unique_for_overwrite<char[]>(kSignalStackBytes);
    stack = {.ss_sp = memory_.get(), .ss_flags = 0, .ss_size = kSignalStackBytes};
    sigaltstack(&stack, nullptr);
  }
  ~SignalStack() {
    const stack_t none{.ss_sp = nullptr, .ss_flags = SS_DISABLE, .ss_size = 0};
    if (memory_) sigaltstack(&none, nullptr);
  }

 private:
  std::unique_ptr<char[]> memory_;
};

}  // namespace

LastWords::LastWords(std::function<void()> words)
    : words_(std::move(words)), outer_(std::exchange(current_words, this)) {
  thread_local const SignalStack stack;
}

LastWords::~LastWords() {
  current_words = outer_;
}

void LastWords::say() {
  if (const LastWords* const last = std::exchange(current_words, nullptr)) last->words_();
}

}  // namespace quorate
