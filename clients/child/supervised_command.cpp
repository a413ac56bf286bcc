#include "clients/child/supervised_command.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "clients/child/lease_clock.hpp"

namespace quorate::child {

void warn_of_kill(std::chrono::milliseconds stop_timeout) {
  spdlog::warn("The command has not ended {:g} s after it was asked to, so it is killed.",
               std::chrono::duration<double>(stop_timeout).count());
}

Result<void> SupervisedCommand::start(CommandOptions options, ClusterQuestions cluster,
                                      FailureStreak failures) {
  supervisor_ = Supervisor(supervision_.restarts, failures);
  options_ = std::move(options);
  cluster_ = std::move(cluster);
  return run();
}

Result<void> SupervisedCommand::run() {
  has_ended_ = has_hung_ = false;
  if (auto started = process_.start(options_); !started) return started;
  if (!supervision_.health_url.empty())
    health_ = std::make_unique<HealthCheck>(supervision_.health_url, cluster_.can_work);
  return {};
}

Result<std::optional<int>> SupervisedCommand::poll() {
  if (!process_.is_started()) return std::nullopt;
  const std::chrono::milliseconds now = since_boot();
  const Result<Observation> seen = observe(now);
  if (!seen) return fail(seen);
  return act(supervisor_.step(now, *seen), *seen);
}

Result<Observation> SupervisedCommand::observe(std::chrono::milliseconds now) {
  using enum Observation::Condition;
  Observation seen{.condition = ended,
                   .stop_timeout = supervision_.stop_timeout.value_or(kDefaultStopTimeout)};
  if (has_ended_) {
    seen.is_gone = process_.is_gone();
  } else {
    const Result<std::optional<int>> code = process_.poll();
    if (!code) return fail(code);
    seen.exit_code = static_cast<std::uint8_t>(code->value_or(0));
    if (!code->has_value()) {
      const auto state = health_ ? health_->record().state() : ApplicationReport::State::running;
      seen.condition = state == ApplicationReport::State::running ? working : unsettled;
      if (health_ && health_->record().is_unhealthy()) seen.condition = hung;
    }
  }
  if (signals_.has_relayed_stop() || signals_.is_stop_requested()) {
    seen.request = Observation::Request::relayed;
    if (!is_terminated_) seen.stop_timeout = supervision_.stop_timeout.value_or(kNoStopTimeout);
  } else if (is_terminated_) {
    seen.request = Observation::Request::stop;
  } else if (supervisor_.is_due(now, seen.is_gone)) {
    seen.can_commit = seen.is_gone || cluster_.can_work();
    seen.is_gone = seen.is_gone || process_.is_gone();
    if (failures().has_ended_turn()) seen.successors = cluster_.find_successors();
  }
  return seen;
}

Result<std::optional<int>> SupervisedCommand::act(const Decision& decision,
                                                  const Observation& seen) {
  using Action = Decision::Action;
  if (decision.action == Action::start) {
    process_.wait({});
    if (auto started = run(); !started) return fail(started);
  } else if (decision.action == Action::terminate) {
    has_hung_ = seen.request == Observation::Request::none;
    if (has_hung_) {
      spdlog::warn(
          "The application has failed its health checks for {} s, so it is stopped. {}",
          std::chrono::round<std::chrono::seconds>(health_->record().failing_for()).count(),
          health_->failure());
    }
    process_.terminate();
  } else if (decision.action == Action::yield) {
    spdlog::warn("Leaving the volume, {}",
                 seen.is_gone ? "so that another host tries the command."
                              : "because the command cannot be killed. It may wait for a disk.");
    gives_up_ = true;
  } else if (decision.action != Action::none && !has_ended_) {
    note_end(decision, seen);
  }
  if (decision.action == Action::end) return decision.exit_code;
  if (!has_ended_) publish(health_ ? health_->record().state() : ApplicationReport::State::running);
  return std::nullopt;
}

void SupervisedCommand::note_end(const Decision& end, const Observation& seen) {
  const int code = end.exit_code;
  const bool was_asked = seen.request != Observation::Request::none;
  const bool was_expected = was_asked || has_hung_;
  if (end.is_overdue) {
    warn_of_kill(seen.stop_timeout);
  } else if (process_.leftovers() > 0) {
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
  if (!was_asked && exits_ != nullptr) {
    exits_->add(end.exit_code, has_hung_
                                   ? "The command has failed its health checks."
                                   : "The command has exited with " + std::to_string(code) + ".");
  }
  has_ended_ = true;
  publish(ApplicationReport::State::exited);
  if (end.action != Decision::Action::pause) return;
  // The volume stays mounted meanwhile, so that its files can be mended.
  process_.kill();
  health_.reset();
  spdlog::warn("{}", supervisor_.describe_pause());
}

void SupervisedCommand::publish(ApplicationReport::State state) {
  report_ = {
      .state = state, .exit_code = failures().last_exit_code(), .failures = failures().count()};
}

}  // namespace quorate::child
