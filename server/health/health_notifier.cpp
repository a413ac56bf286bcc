#include "server/health/health_notifier.hpp"

#include <fmt/format.h>

#include <boost/asio/co_spawn.hpp>
#include <chrono>
#include <exception>
#include <optional>
#include <string>
#include <utility>

#include "base/util/waiting.hpp"
#include "server/health/health.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kLongestWaitForReads{5};
constexpr std::chrono::milliseconds kPauseUntilReady{50};
constexpr std::chrono::milliseconds kPauseBetweenReports{1'000};

std::string summary_of(const Health& health) {
  const auto explain = [](std::string_view what, const Verdict& verdict) {
    return fmt::format("{} ({}). {}", what, to_string(verdict.reason), verdict.detail);
  };
  if (!health.can_read.is_ok()) return explain("Cannot read", health.can_read);
  if (!health.can_commit.is_ok()) return explain("Cannot commit", health.can_commit);
  if (!health.safe_to_stop.is_ok())
    return explain("Serving, and not safe to stop", health.safe_to_stop);
  return "Serving, and safe to stop.";
}

}  // namespace

HealthNotifier::HealthNotifier(const ServiceManager& manager, JudgedProcess process)
    : manager_(manager), process_(process) {
  if (manager.is_present())
    thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
}

void HealthNotifier::stop() {
  thread_ = {};
  manager_.report_stopping();
}

void HealthNotifier::run(const std::stop_token& stop) {
  const auto ready_by = std::chrono::steady_clock::now() + kLongestWaitForReads;
  bool is_ready = false;
  while (!stop.stop_requested()) {
    std::optional<Health> health;
    boost::asio::co_spawn(context_, judge_health(process_, {}),
                          [&health](const std::exception_ptr& failure, Health judged) {
                            if (!failure) health = std::move(judged);
                          });
    context_.restart();
    context_.run();
    const std::string status = health ? summary_of(*health) : "The health check has failed.";
    const bool is_due = std::chrono::steady_clock::now() >= ready_by;
    if (!is_ready && (is_due || (health && health->can_read.is_ok()))) {
      is_ready = manager_.report_ready(status);
    } else {
      manager_.report_status(status);
    }
    sleep_unless_stopped(stop, is_ready || is_due ? kPauseBetweenReports : kPauseUntilReady);
  }
}

}  // namespace quorate
