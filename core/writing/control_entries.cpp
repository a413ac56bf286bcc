#include "core/writing/control_entries.hpp"

#include <memory>
#include <string>
#include <utility>

namespace quorate {

Result<std::string> ControlEntries::accounts_payload(const Submission& submission) const {
  const std::optional<std::uint64_t> spare = accounts_.spare_version();
  const std::shared_ptr<const Accounts> current = accounts_.current();
  // A change that has waited behind the upgrade is retried, and goes to the catalog then.
  if (!current || spare.has_value() != (submission.payload == nullptr))
    return fail(not_leader(node_.id()));
  if (spare) return encode(current->change_since(spare));
  return accounts_entry(*current, *submission.payload, engine_.format() == ClusterFormat::rows);
}

void ControlEntries::propose(Submission submission) {
  WriteBatch next{
      .kind = submission.kind, .term = cluster_.leadership.term, .begun_us = node_.now_us()};
  next.payload = submission.payload;
  if (next.kind == EntryKind::membership) {
    if (submission.change->format && engine_.format() == ClusterFormat::rows) {
      return submission.done(
          fail(ErrorCode::node_unavailable,
               "The cluster still has the format of release 0.2. Finish its upgrade first."));
    }
    auto membership = members_.changed(cluster_, *submission.change);
    if (!membership) return responder_.confirm(std::move(submission), fail(membership));
    if (*membership == cluster_.membership) {
      return responder_.confirm(
          std::move(submission),
          WriteReceipt{.index = progress_.applied.index, .term = progress_.applied.term});
    }
    next.payload = std::make_shared<const std::string>(to_text(*membership));
  }
  if (next.kind == EntryKind::accounts) {
    auto entry = accounts_payload(submission);
    if (!entry) return responder_.confirm(std::move(submission), fail(entry));
    next.payload = std::make_shared<const std::string>(std::move(*entry));
  }
  if (next.kind == EntryKind::restore) {
    const RestoreRecord& record = *submission.restore;
    if (auto outcome = restore_gate_.outcome_of(record))
      return responder_.confirm(std::move(submission), std::move(*outcome));
    if (const std::size_t bytes = record.bytes.size(); bytes != 0) {
      auto reserved =
          space_.is_full() ? std::nullopt : space_.reserve(cluster_.mode, {.bytes = bytes});
      if (!reserved) return submission.done(fail(space_.no_room(cluster_.mode)));
      next.space.push_back(std::move(*reserved));
    }
    next.payload =
        std::make_shared<const std::string>(encode(record, node_.writer().wall_clock_us()));
  }
  next.submissions.push_back(std::move(submission));
  decider_.decide(std::move(next));
}

}  // namespace quorate
