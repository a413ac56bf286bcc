#include "clients/volume/host/supervised_command.hpp"

#include <spdlog/spdlog.h>

#include <cstdlib>
#include <utility>

#include "clients/child/lease_clock.hpp"
#include "clients/child/process_tree.hpp"

namespace quorate::volume {
namespace {

// As a shell reports SIGKILL.
constexpr int kKilledCode = 128 + SIGKILL;

std::int64_t whole_seconds(std::chrono::milliseconds time) {
  return std::chrono::round<std::chrono::seconds>(time).count();
}

}  // namespace

Result<void> SupervisedCommand::start(WorkloadSurroundings surroundings) {
  surroundings_ = std::move(surroundings);
  options_ = {.words = host_.command,
              .open_files = surroundings_.open_files,
              .lease_left = surroundings_.lease_left,
              .freezes = true,
              .stop = {.signal = supervision_.stop_signal, .time = stop_timeout()},
              .fuse_device = surroundings_.fuse_device,
              .directory = host_.working_directory};
  return run();
}

void SupervisedCommand::close() {
  constexpr std::chrono::seconds kMaxKeeperExitTime{2};
  process_.wait(kMaxKeeperExitTime);
}

Result<void> SupervisedCommand::run() {
  if (auto started = process_.start(options_); !started) return started;
  started_at_ = SteadyTime::clock::now();
  if (!supervision_.health_url.empty())
    health_ = std::make_unique<HealthCheck>(supervision_.health_url, surroundings_.can_work);
  return {};
}

bool SupervisedCommand::is_asked_to_end() const {
  return is_terminated_ || signals_.has_relayed_stop() || signals_.is_stop_requested();
}

// Many programs take a second signal as an order to skip their clean-up.
bool SupervisedCommand::contains(pid_t thread) const {
  return child::descends_from(::getpid(), thread);
}

void SupervisedCommand::terminate() {
  is_terminated_ = true;
  if (!restart_at_ && !kill_at_) process_.terminate();
}

Result<std::optional<int>> SupervisedCommand::poll() {
  if (restart_at_) return restart_when_due();
  Result<std::optional<int>> code = process_.poll();
  if (!code) return code;
  if (!code->has_value() && watch_running()) {
    report_running();
    return code;
  }
  if (code->has_value()) {
    report_exit(**code, is_asked_to_end() || kill_at_.has_value());
  } else {
    warn_of_kill(stop_timeout());
  }
  const int exit_code = code->value_or(kKilledCode);
  if (!is_asked_to_end()) {
    host_.exits->add(static_cast<std::uint8_t>(exit_code),
                     kill_at_ ? "The command has failed its health checks."
                              : "The command has exited with " + std::to_string(exit_code) + ".");
  }
  const bool restarts = supervision_.restarts && !is_asked_to_end();
  if (restarts) plan_restart(static_cast<std::uint8_t>(exit_code));
  ApplicationReport exited{.state = ApplicationReport::State::exited};
  if (restarts || (exit_code != 0 && !is_asked_to_end())) {
    exited.exit_code = static_cast<std::uint8_t>(exit_code);
    exited.failures = restarts ? failures_.count() : 1;
  }
  report_ = exited;
  return restarts ? std::nullopt : std::optional(exit_code);
}

std::chrono::milliseconds SupervisedCommand::worked_for() const {
  if (health_) return health_->record().healthy_for();
  return std::chrono::floor<std::chrono::milliseconds>(SteadyTime::clock::now() - started_at_);
}

void SupervisedCommand::report_running() {
  using State = ApplicationReport::State;
  if (worked_for() >= FailureStreak::kLongestPause) failures_ = {};
  ApplicationReport report{.state = State::running,
                           .exit_code = failures_.last_exit_code(),
                           .failures = failures_.count()};
  if (health_) report.state = health_->record().state();
  report_ = report;
}

bool SupervisedCommand::watch_running() {
  const SteadyTime now = SteadyTime::clock::now();
  if (kill_at_) return now < *kill_at_;
  if (is_asked_to_end()) {
    // A move has its own time.
    if (supervision_.stop_timeout && !is_terminated_) kill_at_ = now + stop_timeout();
  } else if (health_ && health_->record().is_unhealthy()) {
    spdlog::warn("The application has failed its health checks for {} s, so it is stopped. {}",
                 whole_seconds(health_->record().failing_for()), health_->failure());
    process_.terminate();
    kill_at_ = now + stop_timeout();
  }
  return true;
}

void SupervisedCommand::report_exit(int code, bool was_expected) const {
  if (process_.leftovers() > 0) {
    spdlog::warn(
        "The command has exited with {}, so the processes that it has left are killed: {}.{}", code,
        process_.leftovers(),
        was_expected || code != 0
            ? ""
            : " If it becomes a daemon, give it its option to stay in the foreground.");
  } else if (!was_expected) {
    spdlog::log(code == 0 ? spdlog::level::info : spdlog::level::warn,
                "The command has exited with {}.", code);
  }
}

// The volume stays mounted meanwhile, so that its files can be mended.
void SupervisedCommand::plan_restart(std::uint8_t exit_code) {
  process_.kill();
  stuck_at_ = SteadyTime::clock::now() + kMaxKillTime;
  failures_.add(child::since_boot(), worked_for(), exit_code);
  health_.reset();
  kill_at_.reset();
  restart_at_ = SteadyTime::clock::now() + failures_.pause();
  spdlog::warn(
      "Failures in a row on this host: {}.{} The next start, here or on a standby, is in {} s.",
      failures_.count(),
      failures_.is_in_later_turn() ? " No host has kept it running, so the pauses grow." : "",
      whole_seconds(failures_.pause()));
}

// They keep their locks on this mount, so only a new ownership can run the command, even on this
// host. But during an outage, they may just be waiting for a commit.
void SupervisedCommand::wait_for_killed() {
  const SteadyTime now = SteadyTime::clock::now();
  if (now < stuck_at_) return;
  stuck_at_ = now + kMaxKillTime;
  if (!surroundings_.can_work() || process_.is_gone()) return;
  spdlog::warn("Leaving the volume, because the command cannot be killed. It may wait for a disk.");
  gives_up_ = true;
}

Result<std::optional<int>> SupervisedCommand::restart_when_due() {
  if (is_asked_to_end()) return EXIT_SUCCESS;
  if (gives_up_ || SteadyTime::clock::now() < restart_at_) return std::nullopt;
  if (!process_.is_gone()) {
    wait_for_killed();
    return std::nullopt;
  }
  if (failures_.ends_turn() && surroundings_.has_successor()) {
    spdlog::warn("Leaving the volume, so that another host tries the command.");
    gives_up_ = true;
    return std::nullopt;
  }
  process_.wait({});
  restart_at_.reset();
  if (auto started = run(); !started) return fail(started);
  return std::nullopt;
}

}  // namespace quorate::volume
