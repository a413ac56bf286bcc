#include "core/lanes/lane_reports.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kRepeatReportUs = 100'000;
// A lane that has been silent for this long has nothing to complain of, or is closed.
constexpr std::int64_t kReportHoldsUs = 1'000'000;

}  // namespace

void LaneReports::take_of_nodes(std::map<NodeId, AppliedReport> reports) {
  of_nodes_ = std::move(reports);
  merge();
}

void LaneReports::take_of_lane(const NodeId& from, AppliedReport report) {
  Heard& heard = of_lanes_[from];
  if (report.state == NodeState::running)
    report.applied = std::max(report.applied, heard.report.applied);
  heard = {.report = std::move(report), .at_us = node_.now_us()};
  merge();
}

void LaneReports::merge() {
  cluster_.reports = of_nodes_;
  for (auto& [member, report] : cluster_.reports) {
    report.applied = {};
    report.doubt = 0;
    // It may have this database or not, so it is neither waited for nor taken for damaged.
    if (report.fetches_databases || report.state == NodeState::repairing)
      report.state = NodeState::installing;
  }
  for (const auto& [member, heard] : of_lanes_) {
    AppliedReport& report = cluster_.reports[member];
    report.applied = heard.report.applied;
    if (node_.now_us() - heard.at_us > kReportHoldsUs) continue;
    report.doubt = heard.report.doubt;
    report.state = heard.report.state;
    report.detail = heard.report.detail;
  }
}

bool LaneReports::is_sending() const {
  return cluster_.leadership.role != Role::leader &&
         (!health_.is_running() || replica_.doubt() != 0 || node_.now_us() < repeats_until_us_);
}

void LaneReports::send() {
  const bool is_due = replica_.is_report_due();
  // The first report takes back what an earlier lane has said while it was being repaired.
  if (!is_due && !is_sending() && sent_us_ != 0) return;
  const std::int64_t now = node_.now_us();
  if (!is_due && now - sent_us_ < kRepeatReportUs) return;
  replica_.note_reported();
  sent_us_ = now;
  if (is_due) repeats_until_us_ = now + kReportHoldsUs;
  const NodeId& leader = cluster_.leadership.leader;
  if (leader.empty() || leader == node_.id()) return;
  node_.send(leader, AppliedReport{.applied = cluster_.applied,
                                   .state = health_.state(),
                                   .doubt = replica_.doubt(),
                                   .detail = health_.detail()});
}

}  // namespace quorate
