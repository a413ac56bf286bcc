#include "server/remote/mount/mount_lease.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <condition_variable>
#include <ctime>
#include <mutex>
#include <utility>

#include "core/cluster/database_info.hpp"
#include "core/util/random_number.hpp"

namespace quorate::mount {
namespace {

constexpr Millis kReportPause{400};
constexpr Millis kReportTime{1'000};
// An election takes less.
constexpr std::chrono::seconds kQuietOutage{2};
// The lease is not used for this part of its length: clocks drift, and ending a command takes time.
constexpr int kMarginShare = 16;

// Unlike the steady clock, it also counts while the machine is suspended.
Millis since_boot() {
  timespec time{};
  ::clock_gettime(CLOCK_BOOTTIME, &time);
  return std::chrono::floor<Millis>(std::chrono::seconds(time.tv_sec) +
                                    std::chrono::nanoseconds(time.tv_nsec));
}

std::string host_name() {
  std::array<char, 256> name{};
  ::gethostname(name.data(), name.size() - 1);
  return name.data();
}

bool is_of_leader(const std::string& response) {
  const JsonTree json = JsonTree::parse(response, nullptr, false);
  return json.is_object() && json.value("is_leader", JsonTree()) == true;
}

}  // namespace

MountLease::MountLease(ClusterLink& link, Millis length)
    : link_(link),
      length_(length),
      owner_{.mount = random_number() | 1U,
             .lease_ms = static_cast<std::uint32_t>(length.count()),
             .host = host_name()} {}

LinkRequest MountLease::report(bool is_leaving) const {
  const MountReport now = describe_();
  const JsonTree body{{"host", owner_.host},  {"directory", now.directory},
                      {"mode", now.mode},     {"databases", now.databases},
                      {"lag_ms", now.lag_ms}, {"locks", now.locks},
                      {"leaving", is_leaving}};
  return {.method = "PUT",
          .path = "/v1/mounts/" + database_id_text(owner_.mount),
          .body = to_text(body),
          .is_json = true,
          .time = std::max(kReportTime, length_ / 4)};
}

Result<void> MountLease::start(std::function<MountReport()> describe) {
  describe_ = std::move(describe);
  const Millis sent = since_boot();
  if (auto first = link_.send(report(false), Clock::now() + kPatience); !first) return fail(first);
  renew(sent);
  thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
  return {};
}

void MountLease::leave() {
  is_lost_ = true;
  if (!thread_.joinable()) return;
  thread_ = {};
  // Without it, the lease runs out.
  [[maybe_unused]] const Result<std::string> left = link_.try_once(report(true));
}

bool MountLease::is_lost() {
  if (is_relied_on_ && !is_valid()) is_lost_ = true;
  return is_lost_;
}

Millis MountLease::time_left() const {
  return is_lost_ ? Millis(0) : valid_until_.load() - since_boot();
}

void MountLease::renew(Millis sent) {
  if (!is_lost()) valid_until_ = sent + length_ - length_ / kMarginShare;
}

void MountLease::run(const std::stop_token& stop) {
  std::mutex mutex;
  std::condition_variable_any pause;
  std::size_t searched = 0;
  Clock::time_point heard = Clock::now();
  bool is_told = false;
  while (!stop.stop_requested() && !is_lost()) {
    const Clock::time_point sent = Clock::now();
    const Millis sent_since_boot = since_boot();
    const Result<std::string> response = link_.try_once(report(false));
    const bool is_heard = response.has_value();
    if (is_heard) {
      heard = sent;
      renew(sent_since_boot);
      if (std::exchange(is_told, false)) spdlog::info("The cluster responds again.");
    } else if (Clock::now() > heard + kQuietOutage && !std::exchange(is_told, true)) {
      spdlog::warn("The cluster does not respond: {}", response.error().message);
    }
    if (is_heard && link_.nodes() > 1 && !is_of_leader(*response)) search_leader(++searched);
    std::unique_lock lock(mutex);
    pause.wait_until(lock, stop, is_heard ? sent + kReportPause : Clock::now() + kRetryPause,
                     [] { return false; });
  }
}

// The attempt ends before the next report is due.
void MountLease::search_leader(std::size_t attempt) {
  const std::size_t node = link_.preferred_node() + 1 + attempt % (link_.nodes() - 1);
  LinkRequest request = report(false);
  request.time = kReportPause;
  const Result<std::string> response = link_.try_node(node, request);
  if (response && is_of_leader(*response)) link_.prefer_node(node);
}

}  // namespace quorate::mount
