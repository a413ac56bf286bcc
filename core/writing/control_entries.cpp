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
    auto membership = members_.changed(cluster_.membership, *submission.change);
    if (!membership) return responder_.confirm(std::move(submission), fail(membership));
    if (*membership == cluster_.membership) {
      return responder_.confirm(
          std::move(submission),
          WriteReceipt{.index = progress_.applied.index, .term = progress_.applied.term});
    }
    next.payload = std::make_shared<const std::string>(to_text(*membership));
  }
  if (next.kind == EntryKind::accounts) {
    const bool needs_whole = engine_.format() == ContentFormat::rows;
    auto entry = accounts_entry(*accounts_.current(), *next.payload, needs_whole);
    if (!entry) return responder_.confirm(std::move(submission), fail(entry));
    next.payload = std::make_shared<const std::string>(std::move(*entry));
  }
  if (next.kind == EntryKind::restore) {
    const RestoreRecord& record = *submission.restore;
    if (auto outcome = restore_gate_.outcome_of(record))
      return responder_.confirm(std::move(submission), std::move(*outcome));
    const std::size_t bytes = record.bytes.size();
    if (bytes != 0 && (space_.is_full() || !space_.has_room_for(cluster_.mode, bytes, 0)))
      return submission.done(fail(space_.no_room(cluster_.mode)));
    next.payload =
        std::make_shared<const std::string>(encode(record, node_.writer().wall_clock_us()));
  }
  next.submissions.push_back(std::move(submission));
  decider_.decide(std::move(next));
}

}  // namespace quorate
