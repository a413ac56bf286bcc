#include "clients/volume/address/takeover_program.hpp"

#include <spdlog/spdlog.h>

#include "base/util/backoff.hpp"
#include "clients/child/child_program.hpp"

namespace quorate::volume {
namespace {

constexpr Backoff<> kTakeoverPauses{.first = std::chrono::seconds(1),
                                    .longest = std::chrono::seconds(16)};
constexpr std::chrono::minutes kMaxTakeoverProgramTime{2};
constexpr std::chrono::milliseconds kLapsedLeasePause{100};

}  // namespace

void TakeoverProgram::start(const std::string& program, const std::string& volume,
                            std::function<std::chrono::milliseconds()> lease_left) {
  set_problem(program + " has not finished yet.");
  thread_ = std::jthread([=, this](const std::stop_token& stop) {
    const auto is_unwanted = [&] { return stop.stop_requested() || lease_left().count() <= 0; };
    for (std::chrono::milliseconds pause{0}; sleep_unless_stopped(stop, pause);) {
      if (is_unwanted()) {
        pause = kLapsedLeasePause;
        continue;
      }
      const Result<std::string> done = child::run_program({.words = {program, volume},
                                                           .time = kMaxTakeoverProgramTime,
                                                           .is_unwanted = is_unwanted});
      if (done) {
        spdlog::info("{} has succeeded.", program);
        return set_problem({});
      }
      if (is_unwanted()) continue;
      pause = kTakeoverPauses.after(pause);
      const std::string problem = "The program of --on-takeover fails: " + done.error().message;
      spdlog::warn("{}", problem);
      set_problem(problem);
    }
  });
}

std::string TakeoverProgram::problem() const {
  const MutexLock lock(mutex_);
  return problem_;
}

void TakeoverProgram::set_problem(std::string problem) {
  const MutexLock lock(mutex_);
  problem_ = std::move(problem);
}

}  // namespace quorate::volume
