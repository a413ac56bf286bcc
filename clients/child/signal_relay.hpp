// The signals of a process that holds a lease. While its command runs, they go to that command.
// Otherwise SIGHUP, SIGINT, SIGQUIT and SIGTERM request a stop, and signals such as SIGUSR1 are
// dropped, so that rotating the application's logs does not end a standby.
//
// Threads: the main thread; any may read is_cancelled().
#pragma once

#include <sys/types.h>

#include <atomic>
#include <csignal>

namespace quorate::child {

class SignalRelay {
 public:
  // The first call installs the handlers.
  static SignalRelay& of_process();

  bool is_stop_requested() const { return stop_signal_ != 0; }
  // Whether a command was sent SIGINT or SIGTERM. Many use the other two to reload or to report.
  bool has_relayed_stop() const { return has_relayed_stop_; }
  // Set by a request to stop, unless that is switched off.
  const std::atomic<bool>& is_cancelled() const { return is_cancelled_; }
  // Also clears is_cancelled().
  void set_cancelling(bool is_on);

  // Sends signals to this keeper from now on, beginning with a pending request to stop.
  void start_relaying(pid_t keeper, int socket);
  // Afterwards, no handler uses the socket any more.
  void stop_relaying();
  // Stops this process, or its whole group, with a signal of job control. Returns true when it
  // is continued, or false at once if there is no shell that could continue it.
  bool suspend(int signal, bool with_group);
  // After fork(): ignores and blocks just the signals that this process did when it began.
  void restore_in_child() const;
  // Before this process executes itself again: makes signals wait for the next program, whose relay
  // must get the returned mask.
  sigset_t hold_for_exec() const;
  void set_first_blocked(const sigset_t& mask) { first_blocked_ = mask; }

 private:
  void install();
  static void catch_signal(int number);
  void handle(const siginfo_t& signal);

  static SignalRelay instance;

  sigset_t first_ignored_{};
  sigset_t first_blocked_{};
  bool is_installed_ = false;
  std::atomic<pid_t> keeper_ = -1;
  std::atomic<int> socket_ = -1;
  std::atomic<int> running_handlers_ = 0;
  std::atomic<int> stop_signal_ = 0;
  std::atomic<bool> has_relayed_stop_ = false;
  std::atomic<bool> was_continued_ = false;
  std::atomic<bool> is_cancelling_ = true;
  std::atomic<bool> is_cancelled_ = false;
};

}  // namespace quorate::child
