#include "core/writing/control_entries.hpp"

#include <memory>
#include <string>
#include <utility>

namespace quorate {

void ControlEntries::propose(Submission submission) {
  WriteBatch next{
      .kind = submission.kind, .term = cluster_.leadership.term, .begun_us = node_.now_us()};
  next.payload = submission.payload;
  if (next.kind == EntryKind::membership) {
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
    const std::shared_ptr<const Accounts> current = accounts_.current();
    if (!current) return responder_.confirm(std::move(submission), fail(not_leader(node_.id())));
    next.payload = std::make_shared<const std::string>(
        encode(current->change_since(accounts_.spare_version())));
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
