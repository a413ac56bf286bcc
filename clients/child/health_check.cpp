#include "clients/child/health_check.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/url/parse.hpp>
#include <utility>

#include "base/http/http_fetch.hpp"

namespace quorate::child {
namespace {

constexpr std::chrono::milliseconds kHealthPause{1'000};
constexpr std::chrono::milliseconds kHealthTimeout{5'000};
// If this process was paused, the rest of that time does not count.
constexpr std::chrono::milliseconds kMaxHealthRound{kHealthPause + 2 * kHealthTimeout};
constexpr long kFirstErrorStatus = 400;

}  // namespace

std::string health_url_problem(const std::string& url) {
  const auto parsed = boost::urls::parse_uri(url);
  // The number is 0 if it is out of range.
  if (parsed && (parsed->scheme() == "http" || parsed->scheme() == "https") &&
      !parsed->encoded_host().empty() && (!parsed->has_port() || parsed->port_number() != 0))
    return {};
  return "must be a URL such as http://127.0.0.1:8000/health";
}

HealthCheck::HealthCheck(std::string url, std::function<bool()> can_work)
    : url_(std::move(url)),
      can_work_(std::move(can_work)),
      thread_(repeat_in_background([this](const std::stop_token&) { return check(); })) {}

HealthRecord HealthCheck::record() const {
  const MutexLock lock(mutex_);
  return record_;
}

std::string HealthCheck::failure() const {
  const MutexLock lock(mutex_);
  return failure_;
}

SteadyTime HealthCheck::check() {
  using Check = HealthRecord::Check;
  // The certificate is for the application's public name, and it is sent no secrets.
  const Result<FetchedResponse> response = fetch({.url = url_,
                                                  .trusts_any_certificate = true,
                                                  .time = kHealthTimeout,
                                                  .is_cancelled = &is_cancelled_});
  Check check = Check::passed;
  if (!response || response->status >= kFirstErrorStatus)
    check = !is_cancelled_ && can_work_() ? Check::failed : Check::excused;
  const SteadyTime now = SteadyTime::clock::now();
  const MutexLock lock(mutex_);
  if (check == Check::failed) {
    failure_ = response ? url_ + " responds with " + std::to_string(response->status) + "."
                        : response.error().message;
  }
  if (check == Check::passed && !record_.has_passed()) spdlog::info("The application is healthy.");
  const auto time = std::chrono::floor<HealthRecord::Millis>(now - std::exchange(checked_at_, now));
  record_.add(check, std::min(time, kMaxHealthRound));
  return now + kHealthPause;
}

}  // namespace quorate::child
