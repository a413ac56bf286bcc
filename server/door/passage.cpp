#include "server/door/passage.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "core/wire/batch_codec.hpp"
#include "server/door/files/file_steps.hpp"

namespace quorate::door {
namespace {

// Between two reports, and between two attempts to transfer leadership.
constexpr std::chrono::milliseconds kMessagePause{100};
// The leader waits this long for a connected node's report, plus a multiple of its own time.
constexpr std::chrono::seconds kReportWait{30};
constexpr int kSlowestReport = 4;

std::size_t count_data_nodes(const Membership& membership) {
  return static_cast<std::size_t>(std::ranges::count(membership.members, false, &Member::witness));
}

}  // namespace

Result<bool> Passage::advance() {
  const Result<bool> is_agreed = log_.advance();
  if (!is_agreed) return is_agreed;
  const Index commit = log_.commit();
  const ConsensusView view = log_.view();
  is_under_way_ = !view.leadership.leader.empty();
  if (!*is_agreed) return false;
  const Result<bool> is_level = copy_.follow(log_, commit);
  if (!is_level || !*is_level) return is_level;
  if (view.membership->format == kNewestFormat) return view.membership_index <= commit;

  const Clock::time_point before = Clock::now();
  const Result<ReportedCopy> own = copy_.report(count_data_nodes(*view.membership) > 1);
  if (!own) return fail(own);
  report_time_ = std::max(report_time_, Clock::now() - before);
  if (view.leadership.role != Role::leader) {
    sender_.reset();
    if (is_under_way_ && is_message_due()) {
      log_.send(view.leadership.leader, {.token = std::to_underlying(own->kind),
                                         .index = commit,
                                         .chain = {},
                                         .content = own->rows});
    }
    return false;
  }
  if (attempt_.term != view.leadership.term) {
    attempt_ = {.term = view.leadership.term, .start = Clock::now()};
    sender_.reset();
  }
  if (commit < std::max(view.leadership.term_start, attempt_.proposed)) return false;
  if (auto led = lead(view, *own); !led) return fail(led);
  return false;
}

Result<void> Passage::lead(const ConsensusView& view, const ReportedCopy& own) {
  if (sender_) {
    const Result<RestoreRecord> record = sender_->next();
    if (!record) return fail(record);
    if (record->end) sender_.reset();
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return propose(EntryKind::restore, encode(*record, now / std::chrono::microseconds(1)));
  }
  const std::optional<CopyChoice> choice = choose(view, own);
  if (!choice) return {};
  switch (choice->step) {
    case CopyChoice::Step::wait: is_under_way_ = false; return {};
    case CopyChoice::Step::convert: return begin_switch(*choice);
    case CopyChoice::Step::give_up:
      return fail(ErrorCode::corrupt,
                  "no node has rows that can be used; their logs say why. Start release 0.2 again "
                  "on every node, and repair or recover the cluster there.");
    case CopyChoice::Step::finish: break;
  }
  Membership upgraded = *view.membership;
  upgraded.format = kNewestFormat;
  return propose(EntryKind::membership, to_text(upgraded));
}

// Returns nullopt while a report is awaited.
std::optional<CopyChoice> Passage::choose(const ConsensusView& view,
                                          const ReportedCopy& own) const {
  const std::map<NodeId, ContentReport> sent = log_.reports();
  const bool is_patient =
      own.kind != MainKind::pages &&
      Clock::now() < attempt_.start + kReportWait + kSlowestReport * report_time_;
  std::map<NodeId, ReportedCopy> reports{{log_.id(), own}};
  for (const Member& member : view.membership->members) {
    if (member.witness || member.id == log_.id()) continue;
    const auto found = sent.find(member.id);
    if (found != sent.end() && found->second.index >= view.leadership.term_start) {
      reports[member.id] = {.kind = static_cast<MainKind>(found->second.token),
                            .rows = found->second.content.value_or(ContentDigest())};
    } else if (is_patient && log_.reaches(member.id)) {
      return std::nullopt;
    }
  }
  return choose_copy(reports, log_.id(), count_data_nodes(*view.membership));
}

Result<void> Passage::begin_switch(const CopyChoice& choice) {
  if (choice.source != log_.id()) {
    if (is_message_due()) log_.transfer(choice.source);
    return {};
  }
  if (choice.is_disputed)
    spdlog::warn("the copies differ, and no majority agrees, so all get that of node {}", node_.id);
  spdlog::info("node {} converts its rows for all nodes", node_.id);
  const std::filesystem::path base = node_.log + ".base";
  sender_.emplace(base);
  Result<void> made = copy_.make_base(base);
  if (!made && !is_failure_of_disk(made.error()))
    made.error().message += " Start release 0.2 again on every node, and remove the cause there.";
  return made;
}

// A refused chunk would leave a gap, so the attempt starts over.
Result<void> Passage::propose(EntryKind kind, std::string payload) {
  const Result<std::optional<Index>> index = log_.propose(attempt_.term, kind, std::move(payload));
  if (!index) return fail(index);
  if (!*index) sender_.reset();
  attempt_.proposed = index->value_or(attempt_.proposed);
  return {};
}

bool Passage::is_message_due() {
  if (Clock::now() < next_message_) return false;
  next_message_ = Clock::now() + kMessagePause;
  return true;
}

}  // namespace quorate::door
