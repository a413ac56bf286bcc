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
  if (!refusal_.empty()) return health_.explain(NodeHealth::Topic::snapshot, refusal_);
  if (!fits_log_) {
    return refuse(
        "The files are missing, outdated, or do not open. If you have the right ones, stop the "
        "node, and put them back.");
  }
  // No other node can replace the state of the only copy, which the engine may be able to mend.
  if (pages_ == Pages::sound || is_only_data_node(cluster_.membership, node_.id()))
    return confirm_and_reopen(accounts);
  if (pages_ == Pages::unknown) check_pages();
}

void LastCopy::check_pages() {
  pages_ = Pages::being_checked;
  node_.readers().post([this] {
    node_.post([this, read = read_all(engine_reads_)] {
      if (!read) return refuse("None is trusted, and this one is damaged.");
      pages_ = Pages::sound;
    });
  });
}

void LastCopy::confirm_and_reopen(const Accounts* accounts) {
  const Result<void> confirmed =
      trust_with_accounts(engine_, &EngineReplica::confirm_content, accounts, cluster_.membership);
  if (confirmed) return reopen();
  if (confirmed.error().code != ErrorCode::corrupt) return health_.go_down(confirmed.error());
  refuse(confirmed.error().message);
}

void LastCopy::refuse(const std::string& why) {
  refusal_ = "No node has a copy that can be used. " + why + (why.ends_with('.') ? " " : ". ") +
             std::string(kWayBack);
  health_.explain(NodeHealth::Topic::snapshot, refusal_);
}

void LastCopy::reopen() const {
  health_.go_down(NodeState::installing,
                  {.code = ErrorCode::node_unavailable,
                   .message = "No node has a copy that is trusted. The one of node " + node_.id() +
                              ", which has the latest log, is used again, and the others get it.",
                   .node = node_.id()});
}

}  // namespace quorate
