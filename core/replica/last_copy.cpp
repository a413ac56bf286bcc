#include "core/replica/last_copy.hpp"

#include <algorithm>

#include "core/storage/lost_accounts.hpp"

namespace quorate {
namespace {

Result<void> read_all(EngineReads& engine) {
  const auto reader = engine.open_content_reader();
  if (!reader) return fail(reader);
  if (const auto pinned = (*reader)->pin(); !pinned) return fail(pinned);
  const auto digest = (*reader)->content_digest();
  (*reader)->unpin();
  if (!digest) return fail(digest);
  return {};
}

}  // namespace

bool LastCopy::is_here() const {
  return cluster_.leadership.role == Role::leader &&
         std::ranges::all_of(cluster_.membership.members, [this](const Member& member) {
           const auto report = cluster_.reports.find(member.id);
           return member.witness || member.id == node_.id() ||
                  (report != cluster_.reports.end() &&
                   report->second.state == NodeState::repairing);
         });
}

bool is_only_data_node(const Membership& membership, const NodeId& node) {
  return std::ranges::all_of(membership.members, [&node](const Member& member) {
    return member.witness || member.id == node;
  });
}

void LastCopy::use(const Accounts* accounts) {
  if (!fits_log_) {
    return health_.explain(
        NodeHealth::Topic::snapshot,
        "No node has a copy that the log can continue. Put one back, or run `quorate recover`.");
  }
  if (engine_.format() == ClusterFormat::rows) return reopen(ErrorCode::node_unavailable);
  if (is_only_data_node(cluster_.membership, node_.id()) && pages_ != Pages::unusable) {
    // The entries that it still lacks fit the copy only as long as it is not trusted anew. So that
    // waits, unless the engine would refuse them anyway.
    return engine_.check_health() ? reopen(ErrorCode::quarantined) : trust_and_reopen(accounts);
  }
  switch (pages_) {
    case Pages::unknown: return check_pages();
    case Pages::being_checked:
    case Pages::unusable: return;
    case Pages::sound: return trust_and_reopen(accounts);
    case Pages::damaged:
      return health_.explain(
          NodeHealth::Topic::snapshot,
          "No node has a copy that is trusted, and this one is damaged. Stop all "
          "nodes, and run `quorate recover` to choose a copy.");
  }
}

void LastCopy::check_pages() {
  pages_ = Pages::being_checked;
  node_.readers().post([this] {
    node_.post(
        [this, read = read_all(engine_reads_)] { pages_ = read ? Pages::sound : Pages::damaged; });
  });
}

void LastCopy::trust_and_reopen(const Accounts* accounts) {
  const Result<void> trusted = trust_with_accounts(engine_, accounts, cluster_.membership);
  if (trusted) return reopen(ErrorCode::node_unavailable);
  if (trusted.error().code != ErrorCode::corrupt) return health_.go_down(trusted.error());
  pages_ = Pages::unusable;
  health_.explain(NodeHealth::Topic::snapshot,
                  "No node has a copy that can be used. " + trusted.error().message);
}

void LastCopy::reopen(ErrorCode code) const {
  health_.go_down(NodeState::installing,
                  {.code = code,
                   .message = "No node has a copy that is trusted. The one of node " + node_.id() +
                              ", which has the latest log, is used again, and the others get it.",
                   .node = node_.id()});
}

}  // namespace quorate
