#include "clients/cli/terminal/progress.hpp"

#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <utility>

#include "base/process/escaped_output.hpp"

namespace quorate {
namespace {

constexpr std::uint64_t kWidth = 30;
constexpr std::chrono::seconds kTimeBeforeBar{1};
constexpr std::chrono::milliseconds kProgressInterval{100};

}  // namespace

Progress::Progress(std::string what, std::uint64_t total)
    : what_(std::move(what)),
      total_(total),
      is_visible_(::isatty(STDERR_FILENO) != 0),
      next_(std::chrono::steady_clock::now() + kTimeBeforeBar) {}

void Progress::show(std::uint64_t done, const std::string& note) {
  const auto now = std::chrono::steady_clock::now();
  if (!is_visible_ || now < next_) return;
  next_ = now + kProgressInterval;
  is_drawn_ = true;
  std::string line = what_ + " ";
  if (total_ != 0) {
    const std::uint64_t filled = std::min(done, total_) * kWidth / total_;
    for (std::uint64_t i = 0; i < kWidth; ++i) line += i < filled ? "█" : "░";
    line += " " + std::to_string(std::min(done, total_) * 100 / total_) + "%";
  }
  if (!note.empty()) line += "  " + note;
  write_unescaped(std::cerr, "\r" + with_controls_escaped(line) + "\033[K");
}

void Progress::clear() {
  if (std::exchange(is_drawn_, false)) write_unescaped(std::cerr, "\r\033[K");
}

}  // namespace quorate
