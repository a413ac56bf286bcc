// Reports the state of this process to systemd, by the protocol of sd_notify(3): datagrams of
// NAME=VALUE lines to the socket that NOTIFY_SOCKET names. Does nothing without that variable.
//
// Threads: all but take_from_environment() is thread-safe. A report blocks for a second at most.
#pragma once

#include <atomic>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>

namespace quorate {

class ServiceManager {
 public:
  // Removes the protocol's variables from the environment, so that no child process inherits
  // them. Call it before other threads use the environment.
  static ServiceManager take_from_environment();
  // Returns true if this NAME=VALUE is one of those variables.
  static bool is_own_variable(std::string_view assignment);

  bool is_present() const { return !socket_.empty(); }

  // `status` is any text; `systemctl status` shows its beginning. Each report also tells the
  // watchdog that the process is alive. Returns false if the report was not delivered.
  bool report_status(std::string_view status) const;
  bool report_ready(std::string_view status) const;
  void report_stopping() const;
  // A start or a stop that is under way may take this much longer.
  void ask_for_time(std::chrono::microseconds time) const;
  void report_reloading() const;
  void report_reloaded() const;

 private:
  explicit ServiceManager(std::string socket) : socket_(std::move(socket)) {}
  bool send(const std::string& lines) const;

  // A path, or an abstract name after '@'.
  const std::string socket_;
  mutable std::atomic<bool> has_warned_ = false;
};

}  // namespace quorate
