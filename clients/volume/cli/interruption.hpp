// While it exists, SIGINT, SIGTERM and SIGHUP only set a flag, so that a command can clean up. The
// second signal of a kind ends the process. Only one may exist at a time.
#pragma once

#include <array>
#include <atomic>
#include <csignal>

namespace quorate::volume {

class Interruption {
 public:
  explicit Interruption(std::atomic<bool>& is_cancelled) {
    flag = &is_cancelled;
    struct sigaction action{};
    action.sa_handler = [](int) { *flag.load() = true; };
    action.sa_flags = static_cast<int>(SA_RESETHAND | SA_RESTART);
    for (std::size_t i = 0; i < kSignals.size(); ++i) {
      ::sigaction(kSignals.at(i), nullptr, &former_.at(i));
      if (former_.at(i).sa_handler != SIG_IGN) ::sigaction(kSignals.at(i), &action, nullptr);
    }
  }
  ~Interruption() {
    for (std::size_t i = 0; i < kSignals.size(); ++i)
      ::sigaction(kSignals.at(i), &former_.at(i), nullptr);
  }
  Interruption(const Interruption&) = delete;
  Interruption& operator=(const Interruption&) = delete;

 private:
  static constexpr std::array kSignals{SIGINT, SIGTERM, SIGHUP};
  static inline std::atomic<std::atomic<bool>*> flag = nullptr;

  std::array<struct sigaction, kSignals.size()> former_{};
};

}  // namespace quorate::volume
