#include "core/legacy/format_switch.hpp"

#include <algorithm>
#include <utility>

#include "core/util/backoff.hpp"

namespace quorate {
namespace {

// Time limit of the first comparison. Each further one has four times as much.
constexpr std::int64_t kSwitchComparisonUs = 10'000'000;
constexpr int kMostComparisons = 5;
// If other copies are missing from so many comparisons, the switch goes on without them.
constexpr int kPatientComparisons = 3;
// Before the next comparison.
constexpr std::int64_t kPauseUs = 1'000'000;
constexpr Backoff<std::chrono::seconds> kSwitchBackoff{.first = std::chrono::seconds(1),
                                                       .longest = std::chrono::seconds(64)};

bool is_old_release(const AppliedReport& report) {
  return report.version.starts_with("0.2.");
}

// Faults of indexes do not count, because the base gets new ones.
bool has_same_rows(VerifyReport::Node one, VerifyReport::Node other) {
  one.content.tables.erase(std::string(kFaults));
  other.content.tables.erase(std::string(kFaults));
  return !one.error && !other.error && one.content == other.content;
}

}  // namespace

FormatSwitch::FormatSwitch(const NodeRuntime& node, const ClusterState& cluster, NodeHealth& health,
                           WriteRouter& router, Replica& replica, Options options)
    : node_(node),
      cluster_(cluster),
      health_(health),
      replica_(replica),
      options_(std::move(options)),
      waiting_(node, router, replica.outcomes()),
      sender_(
          node, replica.files(), replica.snapshot_store(), options_.part_bytes,
          [this](Submission&& own) { replica_.submit(std::move(own)); },
          [this](const Error& error) { take_failure(error); }),
      has_rows_(replica.format() == ClusterFormat::rows),
      is_blocked_(has_rows_),
      last_write_(replica.applied_index()) {}

// Release 0.2 can read the other kinds of entries.
bool FormatSwitch::must_wait(const Submission& submission) const {
  return is_blocked_ && cluster_.leads &&
         (submission.kind == EntryKind::batch || submission.kind == EntryKind::restore ||
          submission.kind == EntryKind::accounts);
}

void FormatSwitch::note_committed(const Entry& entry) {
  if (entry.kind == EntryKind::batch) last_write_ = std::max(last_write_, entry.index);
}

void FormatSwitch::start_over() {
  end_attempt();
  waiting_.give_back();
}

void FormatSwitch::end_attempt() {
  sender_.cancel();
  attempt_ = {.number = attempt_.number + 1};
}

void FormatSwitch::maintain() {
  if (!has_rows_) {
    // A node that has joined without content has pages until the first transaction shows otherwise.
    const bool is_untouched = replica_.digest() == Digest{};
    if (cluster_.leads || !is_untouched) is_blocked_ = is_untouched && has_old_data_node();
  }
  if (!is_blocked_ || !cluster_.leads) {
    say("");
    return is_blocked_ ? waiting_.give_back() : waiting_.release();
  }
  lead();
  waiting_.expire(reason_);
}

void FormatSwitch::lead() {
  if (const std::string missing = missing_members(); !missing.empty() || !has_rows_) {
    end_attempt();
    say("is not finished, so writes wait. " + missing);
    // Nodes that could not lead either say so in their reports.
    if (has_old_data_node()) options_.yield_leadership();
    return;
  }
  // With the first entry of this term, the end of the log is decided.
  if (cluster_.applied.index < cluster_.leadership.term_start || attempt_.is_comparing ||
      sender_.is_busy() || node_.now_us() < attempt_.not_before_us)
    return;
  if (!attempt_.has_compared) return compare();
  if (attempt_.failures == 0) {
    say(std::string("converts the database, and writes wait until that is done.") +
        (attempt_.is_disputed
             ? " No majority of the copies agrees, so all get that of node " + node_.id() + "."
             : ""));
  }
  sender_.begin(last_write_);
}

std::string FormatSwitch::missing_members() const {
  if (options_.hosts_all_members) return {};
  std::string text;
  for (const Member& member : cluster_.membership.members) {
    if (member.id == node_.id()) continue;
    const auto report = cluster_.reports.find(member.id);
    if (report == cluster_.reports.end()) {
      if (node_.keeps(Rule::switch_waits_for_all))
        text += "Node " + member.id + " has not announced its release. ";
    } else if (is_old_release(report->second) || report->second.version.empty()) {
      // Witnesses of 0.2 do not name their release.
      text += "Node " + member.id + " has announced release 0.2. ";
    }
  }
  if (text.empty()) return text;
  return text + "Start every member with the new release, or remove it from the cluster.";
}

bool FormatSwitch::has_old_data_node() const {
  return std::ranges::any_of(cluster_.reports, [this](const auto& each) {
    return is_old_release(each.second) && cluster_.membership.find(each.first) != nullptr;
  });
}

// The verifier replaces copies that are in the minority. If this node's is, it stops leading.
void FormatSwitch::compare() {
  say("compares the copies, and writes wait until it is done.");
  const auto has_copy = [](const Member& member) { return !member.witness; };
  attempt_.has_compared = std::ranges::count_if(cluster_.membership.members, has_copy) == 1;
  if (attempt_.has_compared) return;
  attempt_.is_comparing = true;
  const std::int64_t time_us = kSwitchComparisonUs << (2 * attempt_.comparisons++);
  replica_.verify(node_.now_us() + time_us,
                  [this, number = attempt_.number](const Result<VerifyReport>& report) {
                    if (number == attempt_.number) take_comparison(report);
                  });
}

void FormatSwitch::take_comparison(const Result<VerifyReport>& report) {
  attempt_.is_comparing = false;
  const std::vector<VerifyReport::Node> nodes =
      report ? report->nodes : std::vector<VerifyReport::Node>();
  const auto own = std::ranges::find(nodes, node_.id(), &VerifyReport::Node::id);
  const auto is_late = [](const VerifyReport::Node& node) {
    return node.error && node.error->code == ErrorCode::node_unavailable;
  };
  const bool has_own = own != nodes.end() && !is_late(*own);
  const auto agrees = [&](const auto& node) { return has_own && has_same_rows(node, *own); };
  const auto differs = [&](const auto& node) { return has_own && !node.error && !agrees(node); };
  const bool has_majority =
      2 * static_cast<std::size_t>(std::ranges::count_if(nodes, agrees)) > nodes.size();
  attempt_.is_disputed = !has_majority && std::ranges::any_of(nodes, differs);
  attempt_.has_compared =
      has_majority || (has_own && std::ranges::none_of(nodes, is_late)) ||
      attempt_.comparisons >= (has_own ? kPatientComparisons : kMostComparisons);
  if (!attempt_.has_compared && !node_.is_stopped())
    attempt_.not_before_us = node_.now_us() + kPauseUs;
}

void FormatSwitch::take_failure(const Error& error) {
  attempt_.not_before_us =
      node_.now_us() + to_us(kSwitchBackoff.after_failures(++attempt_.failures));
  say("has failed and changed nothing, so writes wait: " + error.message +
      (error.code == ErrorCode::disk_full
           ? " It needs room for three more copies of the database, and continues once there is."
           : " It is tried again. If it keeps failing, start release 0.2 again on every node, and "
             "remove the cause there."));
}

void FormatSwitch::say(const std::string& text) {
  if (text.empty() && reason_.empty()) return;
  reason_ = text.empty() ? text : "The upgrade from release 0.2 " + text;
  health_.explain(NodeHealth::Topic::upgrade, reason_);
}

}  // namespace quorate
