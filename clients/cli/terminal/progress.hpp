// A bar that shows how far a command is, on a terminal and if it takes longer than a second.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace quorate {

class Progress {
 public:
  // With a `total` of 0, only the number done is shown.
  Progress(std::string what, std::uint64_t total);
  ~Progress() { clear(); }
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  // `note` is shown behind the bar.
  void show(std::uint64_t done, const std::string& note = {});
  // Removes the bar, so that something else can be printed.
  void clear();

 private:
  const std::string what_;
  const std::uint64_t total_;
  const bool is_visible_;
  bool is_drawn_ = false;
  std::chrono::steady_clock::time_point next_;
};

}  // namespace quorate
