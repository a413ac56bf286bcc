#include "core/replica/replica_verifier.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace quorate {
namespace {

// Time limit for a comparison, which reads whole databases.
constexpr std::int64_t kComparisonUs = 3'600'000'000;
// Minimum time between two comparisons.
constexpr std::int64_t kCompareAgainUs = 1'000'000;
// Minimum time between two that failed reads start. Clients can make full-text tables report
// damage.
constexpr std::int64_t kSuspectAgainUs = 600'000'000;

constexpr std::size_t kMaxDifferencesTold = 10;

bool is_same_content(const VerifyReport::Node& one, const VerifyReport::Node& other) {
  return !one.error && !other.error && one.content == other.content;
}

bool is_damage(const Error& failure) {
  return failure.code == ErrorCode::corrupt || failure.code == ErrorCode::quarantined;
}

// Describes how the copies that could be read differ; empty if they do not.
std::string disagreement_in(const VerifyReport& report) {
  const auto first =
      std::ranges::find_if(report.nodes, [](const auto& node) { return !node.error; });
  const bool differ = std::any_of(first, report.nodes.end(), [&](const VerifyReport::Node& node) {
    return !node.error && !is_same_content(node, *first);
  });
  if (!differ) return {};
  std::string text = "Copies differ, and no majority agrees, as found at index " +
                     std::to_string(report.index) + ": ";
  for (std::size_t i = 0; i < std::min(report.differences.size(), kMaxDifferencesTold); ++i)
    text += (i == 0 ? "" : "; ") + report.differences[i];
  return text + ".";
}

}  // namespace

void ReplicaVerifier::verify(std::int64_t deadline_us, Done done, bool can_wait) {
  node_.writer().post([this, deadline_us, can_wait, done = std::move(done)]() mutable {
    const std::uint64_t token = node_.writer().random();
    verifications_[token] = {.deadline_us = deadline_us, .done = std::move(done)};
    const BarrierRecord barrier{.token = token, .requester = node_.id()};
    router_.submit({.kind = EntryKind::barrier,
                    .payload = std::make_shared<const std::string>(encode(barrier)),
                    .deadline_us = deadline_us,
                    .can_wait = can_wait,
                    .done = [this, token](Result<WriteReceipt> receipt) {
                      const auto found = verifications_.find(token);
                      if (found == verifications_.end()) return;
                      if (receipt) {
                        found->second.index = receipt->index;
                        return finish(token);
                      }
                      auto answer = std::move(found->second.done);
                      verifications_.erase(found);
                      answer(fail(receipt));
                    }});
  });
}

// Whether the requester may still be waiting for this node's report. A barrier that was committed
// well before this node heard from its leader is an old one that the node is only catching up with.
bool ReplicaVerifier::is_awaited(const BarrierRecord& barrier, Index index) const {
  constexpr Index kJustBefore = 16;
  if (barrier.requester == node_.id()) return verifications_.contains(barrier.token);
  return index + kJustBefore > heard_leader_at_;
}

// Pins the content at the barrier, on the writer thread, so that no later change is seen. The
// reading itself happens on the reader executor.
void ReplicaVerifier::report_content(const BarrierRecord& barrier, Index index) {
  progress_.report_due = true;
  ContentReport report{.token = barrier.token,
                       .index = index,
                       .chain = engine_.get_digest(),
                       .copied_at = copied_at_,
                       .content = fail(ErrorCode::node_unavailable,
                                       "Node " + node_.id() + " was catching up. Retry shortly.")};
  if (!is_awaited(barrier, index)) return node_.send(barrier.requester, std::move(report));
  listener_.on_comparison();
  schedule_.note_comparison();
  auto reader = engine_reads_.open_content_reader();
  auto pinned = reader ? (*reader)->pin() : Result<Position>(fail(reader));
  if (!pinned) {
    report.content = fail(pinned);
    node_.send(barrier.requester, std::move(report));
    return note_failed_check(pinned.error());
  }
  node_.readers().post([this, to = barrier.requester, report = std::move(report),
                        reader = std::move(*reader)]() mutable {
    report.content = reader->content_digest();
    reader->unpin();
    node_.send(to, report);
    if (!report.content) note_failed_check(report.content.error());
  });
}

void ReplicaVerifier::handle(const NodeId& from, ContentReport& report) {
  const auto found = verifications_.find(report.token);
  if (found == verifications_.end()) return;
  found->second.reports[from] = std::move(report);
  finish(found->first);
}

void ReplicaVerifier::expire(std::int64_t now_us) {
  std::vector<std::uint64_t> tokens;
  for (const auto& [token, verification] : verifications_) tokens.push_back(token);
  for (const std::uint64_t token : tokens) {
    if (verifications_.at(token).deadline_us <= now_us || verifications_.at(token).index != 0)
      finish(token);
  }
}

// Completes the comparison if every reachable node has reported or the deadline has passed.
void ReplicaVerifier::finish(std::uint64_t token) {
  Verification& verification = verifications_.at(token);
  const bool late = verification.deadline_us <= node_.now_us();
  VerifyReport result{.index = verification.index, .equal = verification.index != 0};
  for (const Member& each : cluster_.membership.members) {
    if (each.witness) continue;
    const NodeId& member = each.id;
    VerifyReport::Node node{.id = member};
    const auto report = verification.reports.find(member);
    if (report == verification.reports.end()) {
      const auto state = cluster_.reports.find(member);
      const bool has_content =
          state == cluster_.reports.end() || state->second.state == NodeState::running;
      const bool worth_waiting = member == node_.id() || (node_.reaches(member) && has_content);
      if (!late && (verification.index == 0 || worth_waiting)) return;
      node.error = Error{.code = ErrorCode::node_unavailable,
                         .message = "Node " + member +
                                    (has_content ? " did not report in time."
                                                 : " has no copy of the database at the moment. " +
                                                       state->second.detail)};
    } else if (!report->second.content) {
      node.error = report->second.content.error();
    } else {
      node.chain = report->second.chain;
      node.copied_at = report->second.copied_at;
      node.content = *report->second.content;
    }
    if (node.error) {
      result.equal = false;
      result.differences.push_back("node " + member +
                                   " could not be compared: " + node.error->message);
    }
    result.nodes.push_back(std::move(node));
  }
  compare(result);
  auto done = std::move(verification.done);
  verifications_.erase(token);
  VerifyReport judged = result;
  done(std::move(result));
  judge(std::move(judged));
}

void ReplicaVerifier::fail_all(const Error& why) {
  for (auto& [token, verification] : std::exchange(verifications_, {}))
    verification.done(fail(why));
}

void ReplicaVerifier::doubt_copies() {
  doubt_ = node_.writer().random();
  progress_.report_due = true;
}

void ReplicaVerifier::suspect_copy(const Error& failure) {
  if (failure.code == ErrorCode::quarantined) return note_failed_check(failure);
  if (failure.code != ErrorCode::corrupt) return;
  const std::int64_t now = node_.now_us();
  std::int64_t from = suspects_from_us_;
  if (now >= from && suspects_from_us_.compare_exchange_strong(from, now + kSuspectAgainUs))
    node_.post([this] { doubt_copies(); });
}

void ReplicaVerifier::note_failed_check(const Error& failure) {
  if (!is_damage(failure)) return;
  node_.post([this, failure] {
    if (!health_.is_running()) return;
    // Clients that wait for a comparison get what is known so far.
    for (auto& [token, verification] : verifications_) {
      verification.deadline_us = 0;
      verification.reports.try_emplace(node_.id(), ContentReport{.content = fail(failure)});
    }
    expire(node_.now_us());
    repair("The copy of node " + node_.id() + " is damaged: " + failure.message);
  });
}

Result<void> ReplicaVerifier::check_undisputed() const {
  if (!is_disputed_) return {};
  return fail(ErrorCode::node_unavailable,
              "Copies differ, and no majority agrees. " + std::string(kWayOutOfDispute));
}

void ReplicaVerifier::on_leadership_change() {
  compared_us_ = node_.now_us();
  settled_.clear();
  checked_.clear();
  trusted_copies_.clear();
  lacked_copies_ = false;
  is_comparing_ = false;
}

void ReplicaVerifier::maintain(std::int64_t now_us) {
  // The next leader checks for itself.
  if (!cluster_.leads) is_disputed_ = false;
  if (!cluster_.leads) health_.explain(NodeHealth::Topic::copies, "");
  if (!cluster_.leads) health_.explain(NodeHealth::Topic::indexes, "");
  if (!cluster_.leads || is_comparing_ || progress_.applied.index < cluster_.leadership.term_start)
    return;
  if (now_us - compared_us_ < kCompareAgainUs) return;
  std::map<NodeId, std::uint64_t> doubts = this->doubts();
  const bool is_due = schedule_.is_due();
  const bool may_help = !lacked_copies_ || reaches_all_copies() || has_unchecked(doubts);
  const bool is_settled = std::ranges::includes(settled_, doubts);
  if (!is_due && (is_settled || !may_help)) return;
  is_comparing_ = true;
  compared_us_ = now_us;
  auto note = [this, doubts = std::move(doubts)](const Result<VerifyReport>& report) {
    is_comparing_ = false;
    // Without every copy there may be no majority, or the missing one may be the one that
    // differs.
    lacked_copies_ = !report || std::ranges::any_of(report->nodes,
                                                    [](const auto& node) { return !!node.error; });
    if (!lacked_copies_) settled_ = doubts;
    if (!report) return;
    for (const VerifyReport::Node& node : report->nodes) {
      if (!node.error && doubts.contains(node.id)) checked_[node.id] = doubts.at(node.id);
    }
  };
  verify(now_us + kComparisonUs, std::move(note), true);
}

std::map<NodeId, std::uint64_t> ReplicaVerifier::doubts() const {
  std::map<NodeId, std::uint64_t> all;
  if (doubt_ != 0) all[node_.id()] = doubt_;
  for (const auto& [node, report] : cluster_.reports) {
    if (report.doubt != 0) all[node] = report.doubt;
  }
  return all;
}

// A node can check its pages while others are away.
bool ReplicaVerifier::has_unchecked(const std::map<NodeId, std::uint64_t>& doubts) const {
  return std::ranges::any_of(doubts, [this](const auto& doubt) {
    const auto checked = checked_.find(doubt.first);
    return (checked == checked_.end() || *checked != doubt) && reaches_copy(doubt.first);
  });
}

bool ReplicaVerifier::reaches_copy(const NodeId& member) const {
  const auto report = cluster_.reports.find(member);
  return member == node_.id() || (node_.reaches(member) && report != cluster_.reports.end() &&
                                  report->second.state == NodeState::running);
}

bool ReplicaVerifier::reaches_all_copies() const {
  return std::ranges::all_of(cluster_.membership.members, [this](const Member& member) {
    return member.witness || reaches_copy(member.id);
  });
}

// Replaces wrong copies. A copy that was made from another one is no independent evidence until all
// have been found equal.
void ReplicaVerifier::judge(VerifyReport report) {
  if (!cluster_.leads || !node_.keeps(Rule::majority_of_copies_wins)) return;
  std::vector<VerifyReport::Node>& nodes = report.nodes;
  std::size_t readable = 0;
  for (VerifyReport::Node& node : nodes) {
    const bool is_readable = !node.error || !is_damage(*node.error);
    if (is_readable) ++readable;
    if (report.equal) trusted_copies_[node.id] = node.copied_at;
    const auto faults = node.content.tables.extract(std::string(kFaults));
    if (node.id == node_.id() && !node.error)
      indexes_.note(faults ? faults.mapped().rows : 0, report.index);
  }
  const auto is_witness_of = [this](const VerifyReport::Node& node,
                                    const VerifyReport::Node& content) {
    const bool is_copied = node.copied_at != 0 && trusted_copies_[node.id] != node.copied_at;
    return is_same_content(node, content) && !is_copied;
  };
  const auto agreeing = [&](const VerifyReport::Node& with) {
    return std::ranges::count_if(nodes,
                                 [&](const auto& node) { return is_witness_of(node, with); });
  };
  const auto right = std::ranges::max_element(nodes, {}, agreeing);
  const bool has_majority =
      right != nodes.end() && 2 * static_cast<std::size_t>(agreeing(*right)) > readable;
  const std::string disagreement = has_majority ? "" : disagreement_in(report);
  health_.explain(NodeHealth::Topic::copies, disagreement);
  is_disputed_ = !disagreement.empty();
  if (is_disputed_) {
    // Makes the next leader compare the copies too.
    doubt_copies();
    checked_[node_.id()] = doubt_;
    // Together with the missing copies, there may be a majority.
    if (std::ranges::none_of(nodes, [](const auto& node) { return !!node.error; }))
      settled_ = doubts();
    return;
  }
  const std::string how =
      report.differences.empty() ? "" : " First difference: " + report.differences.front();
  bool am_i_right = true;
  for (const VerifyReport::Node& node : nodes) {
    const bool differs = has_majority && !node.error && !is_same_content(node, *right);
    if (!differs) continue;
    const std::string why = "At index " + std::to_string(report.index) + " the copy of node " +
                            node.id + " differs from that of the majority, and is replaced." + how;
    if (node.id == node_.id()) {
      am_i_right = false;
    } else {
      node_.send(node.id, RepairContent{.term = cluster_.leadership.term, .why = why});
    }
  }
  if (!am_i_right)
    repair("This node was the leader, but its copy differs from the majority's. It is replaced." +
           how);
}

void ReplicaVerifier::handle(const NodeId& from, RepairContent& order) const {
  if (health_.is_running() && order.term == cluster_.leadership.term &&
      from == cluster_.leadership.leader)
    repair(order.why);
}

void compare(VerifyReport& report) {
  const auto answered = [](const VerifyReport::Node& node) { return !node.error; };
  const auto first = std::ranges::find_if(report.nodes, answered);
  if (first == report.nodes.end()) return;
  for (auto node = std::next(first); node != report.nodes.end(); ++node) {
    if (node->error) continue;
    const std::string pair = node->id + " differs from " + first->id;
    if (node->chain != first->chain)
      report.differences.push_back("the chain of transactions: " + pair);
    if (node->content.schema != first->content.schema)
      report.differences.push_back("the schema: " + pair);
    std::set<std::string> tables;
    for (const auto& [table, digest] : first->content.tables) tables.insert(table);
    for (const auto& [table, digest] : node->content.tables) tables.insert(table);
    for (const std::string& table : tables) {
      const auto mine = node->content.tables.find(table);
      const auto theirs = first->content.tables.find(table);
      const bool same = mine != node->content.tables.end() &&
                        theirs != first->content.tables.end() && mine->second == theirs->second;
      const std::string what =
          table == kFaults ? "indexes that do not fit their tables" : "table " + table;
      if (!same) report.differences.push_back(what + ": " + pair);
    }
  }
  report.equal = report.equal && report.differences.empty();
}

void ReplicaVerifier::repair(const std::string& why) const {
  health_.go_down({.code = ErrorCode::quarantined, .message = why, .node = node_.id()});
}

}  // namespace quorate
