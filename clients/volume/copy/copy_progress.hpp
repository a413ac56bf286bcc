// Shows how far a copy is: as a bar on a terminal, and otherwise as a line now and then.
#pragma once

#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <string>

#include "base/util/waiting.hpp"
#include "clients/cli/terminal/progress.hpp"
#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

class CopyProgress {
 public:
  CopyProgress(const std::string& what, std::uint64_t files, std::uint64_t bytes)
      : what_(what), total_((files + 1) * kBlockBytes + bytes), bar_(what, total_) {}

  void add_file() { add_bytes(kBlockBytes); }

  void add_bytes(std::uint64_t bytes) {
    done_ = std::min(total_, done_ + bytes);
    bar_.show(done_);
    if (SteadyTime::clock::now() < next_line_) return;
    next_line_ = SteadyTime::clock::now() + kLinePause;
    if (::isatty(STDERR_FILENO) == 0) std::cerr << what_ << " " << done_ * 100 / total_ << "%\n";
  }

 private:
  static constexpr std::chrono::seconds kLinePause{10};

  const std::string what_;
  const std::uint64_t total_;
  std::uint64_t done_ = 0;
  Progress bar_;
  SteadyTime next_line_ = SteadyTime::clock::now() + kLinePause;
};

}  // namespace quorate::volume
