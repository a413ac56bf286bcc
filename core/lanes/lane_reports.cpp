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
  // Messages that reached its process while the node was being opened are lost.
  if (heard.is_gone || report.state != heard.report.state) replica_.on_come_up(from);
  heard = {.report = std::move(report),
           .holds_until_us = node_.now_us() + kReportHoldsUs,
           .is_gone = false};
  add(from, heard);
}

void LaneReports::merge() {
  cluster_.reports = of_nodes_;
  for (auto& [member, report] : cluster_.reports) {
    report.applied = {};
    report.doubt = 0;
    // It may have this database or not, so it is neither waited for nor taken for damaged.
    report.state = report.fetches_databases ? NodeState::installing : NodeState::running;
  }
  for (const auto& [member, heard] : of_lanes_) add(member, heard);
}

void LaneReports::add(const NodeId& member, const Heard& heard) {
  const bool holds = node_.now_us() < heard.holds_until_us;
  if (!holds && !cluster_.reports.contains(member)) return;
  AppliedReport& report = cluster_.reports.try_emplace(member, heard.report).first->second;
  report.applied = heard.report.applied;
  if (!holds) return;
  report.doubt = heard.report.doubt;
  report.state = heard.report.state;
  report.detail = heard.report.detail;
}

bool LaneReports::is_sending() const {
  return cluster_.leadership.role != Role::leader &&
         (!health_.is_running() || replica_.doubt() != 0 || node_.now_us() < repeats_until_us_);
}

bool LaneReports::take_due() {
  const bool is_due = replica_.is_report_due();
  // The first report takes back what an earlier lane has said while it was being repaired.
  if (!is_due && !is_sending() && sent_us_ != 0) return false;
  const std::int64_t now = node_.now_us();
  if (!is_due && now - sent_us_ < kRepeatReportUs) return false;
  replica_.note_reported();
  sent_us_ = now;
  if (is_due) repeats_until_us_ = now + kReportHoldsUs;
  return true;
}

}  // namespace quorate
