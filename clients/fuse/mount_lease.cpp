#include "clients/fuse/mount_lease.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text/utf8.hpp"
#include "base/util/random_number.hpp"
#include "clients/child/lease_clock.hpp"
#include "protocol/databases/database_names.hpp"
#include "protocol/reports/application_json.hpp"

namespace quorate::fuse {
namespace {

constexpr std::size_t kMaxReportedPathBytes = 80;
constexpr Millis kReportPause{400};
constexpr Millis kReportTime{1'000};
// Noticing a silent leader and electing another takes less.
constexpr Millis kQuietOutage{2'500};
// The lease is not used for this part of its length: clocks drift, and ending a command takes time.
constexpr int kMarginShare = 16;

bool is_of_leader(const std::string& response) {
  return json_field(JsonTree::parse(response, nullptr, false), "is_leader") == true;
}

// It may quote another program's output, and a report that the leader refuses would end the lease.
std::string reportable(std::string_view problem, std::size_t max_bytes) {
  std::string line;
  while (!problem.empty()) {
    const std::size_t length = utf8_sequence_length(problem);
    const auto first = static_cast<unsigned char>(problem.front());
    const std::string_view character =
        length == 0 || first < ' ' || first == '\x7f' ? " " : problem.substr(0, length);
    if (line.size() + character.size() > max_bytes) break;
    line += character;
    problem.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return line;
}

std::vector<ProjectReport> reportable(std::vector<ProjectReport> projects) {
  projects.resize(std::min(projects.size(), ProjectReport::kMostListed));
  std::size_t room = ProjectReport::kMostServices;
  for (ProjectReport& each : projects) {
    each.services.resize(std::min(each.services.size(), room));
    room -= each.services.size();
    each.name = reportable(each.name, ProjectReport::kMaxNameBytes);
    each.path = reportable(each.path, ProjectReport::kMaxNameBytes);
    each.problem = reportable(each.problem, ProjectReport::kMaxProblemBytes);
    each.sync_reason = reportable(each.sync_reason, ProjectReport::kMaxProblemBytes);
    for (ServiceReport& service : each.services)
      service.name = reportable(service.name, ProjectReport::kMaxNameBytes);
  }
  return projects;
}

void add_health(JsonTree& body, const MountReport& report) {
  if (report.is_cache_full) body["is_cache_full"] = true;
  add_application(body, report.application);
  if (!report.address.empty()) body["address"] = report.address;
  if (!report.problem.empty()) body["problem"] = reportable(report.problem, kMaxProblemBytes);
  for (const ApplicationExit& each : report.exits) {
    body["exits"].push_back({{"at_ms", std::max<std::int64_t>(each.at_ms, 0)},
                             {"exit_code", each.exit_code},
                             {"cause", reportable(each.cause, ApplicationExit::kMaxCauseBytes)}});
  }
}

}  // namespace

std::string host_name() {
  std::array<char, 256> name{};
  ::gethostname(name.data(), name.size() - 1);
  return name.data();
}

MountLease::MountLease(ClusterClient& link, Millis length)
    : link_(link),
      length_(length),
      owner_{.mount = random_number() | 1U,
             .lease_ms = static_cast<std::uint32_t>(length.count()),
             .host = host_name()} {}

NodeRequest MountLease::report(bool is_leaving) const {
  MountReport now = describe_();
  if (now.directory.size() > kMaxReportedPathBytes)
    now.directory.erase(0, now.directory.size() - kMaxReportedPathBytes);
  JsonTree body{{"host", owner_.host},        {"directory", now.directory}, {"mode", now.mode},
                {"databases", now.databases}, {"lag_ms", now.lag_ms},       {"locks", now.locks},
                {"leaving", is_leaving}};
  if (now.volume != 0) body["volume"] = database_id_text(now.volume);
  add_health(body, now);
  if (sends_projects_ && !is_leaving) add_projects(body, reportable(std::move(now.projects)));
  return {.method = "PUT",
          .path = "/v1/mounts/" + database_id_text(owner_.mount),
          .body = to_text(body),
          .resending = Resending::safe,
          .time = std::max(kReportTime, length_ / 4)};
}

Result<void> MountLease::start(std::function<MountReport()> describe) {
  describe_ = std::move(describe);
  const Millis sent = child::since_boot();
  const Result<std::string> first = link_.send(report(false), Clock::now() + kPatience);
  if (!first) return fail(first);
  renew(sent);
  is_at_follower_ = !is_of_leader(*first);
  threads_.push_back(
      repeat_in_background([this](const std::stop_token&) { return send_report(); }));
  threads_.push_back(repeat_in_background(std::bind_front(&MountLease::search_leader, this)));
  threads_.push_back(link_.keep_learning());
  return {};
}

void MountLease::leave() {
  is_lost_ = true;
  if (threads_.empty()) return;
  threads_.clear();
  // Without it, the lease runs out.
  [[maybe_unused]] const Result<std::string> left = link_.try_for_body(report(true));
}

bool MountLease::is_lost() {
  if (is_relied_on_ && !is_valid()) is_lost_ = true;
  return is_lost_;
}

Millis MountLease::time_left() const {
  return is_lost_ ? Millis(0) : valid_until_.load() - child::since_boot();
}

bool MountLease::is_in_outage() const {
  return is_failing_ && Clock::now() > heard_at_.load() + kQuietOutage;
}

void MountLease::renew(Millis sent) {
  heard_at_ = Clock::now();
  if (!is_lost()) valid_until_ = sent + length_ - length_ / kMarginShare;
}

Clock::time_point MountLease::send_report() {
  const Clock::time_point next = Clock::now() + kReportPause;
  if (is_lost() || is_withheld_) return next;
  const Millis sent = child::since_boot();
  const Result<std::string> response = link_.try_for_body(report(false));
  is_failing_ = !response;
  sends_projects_ = json_field(JsonTree::parse(response.value_or(""), nullptr, false),
                               "accepts_projects") == true;
  is_at_follower_ = response && !is_of_leader(*response);
  if (!response) {
    if (is_in_outage() && !std::exchange(has_logged_outage_, true))
      spdlog::warn("The cluster does not respond: {}", response.error().message);
    return Clock::now() + kRetryPause;
  }
  renew(sent);
  if (std::exchange(has_logged_outage_, false)) spdlog::info("The cluster responds again.");
  return next;
}

Clock::time_point MountLease::search_leader(const std::stop_token& stop) {
  if (is_at_follower_.exchange(false) && !is_withheld_) {
    NodeRequest request = report(false);
    request.time = kReportTime;
    request.is_unwanted = [&] { return stop.stop_requested() || is_lost(); };
    link_.search_leader(request, is_of_leader);
  }
  return Clock::now() + kReportPause;
}

}  // namespace quorate::fuse
