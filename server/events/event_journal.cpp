#include "server/events/event_journal.hpp"

#include <array>
#include <set>
#include <utility>

#include "base/json/json_tree.hpp"

namespace quorate {
namespace {

// A restart of a node, or a standby's rehearsal, takes less.
constexpr std::int64_t kFaultProofMs = 10'000;
constexpr std::int64_t kRelapseMs = 3'600'000;
constexpr std::int64_t kProofGrowth = 6;
constexpr std::int64_t kPromptFaults = 4;

// By topic: the kind of a fault, and of its end.
constexpr std::array<std::array<const char*, 2>, 4> kEventKinds{
    {{"node_lost", "node_back"},
     {"standby_lost", "standby_back"},
     {"application_failing", "application_back"},
     {"backup_failing", "backup_back"}}};

const char* kind_of_event(SeenCondition::Topic topic, bool is_sound) {
  return kEventKinds.at(static_cast<std::size_t>(topic)).at(is_sound ? 1 : 0);
}

std::string cause_of_takeover(SeenOwner::Fate fate, const std::string& host) {
  if (fate == SeenOwner::Fate::failed) return "Its application has kept failing on " + host + ".";
  if (fate == SeenOwner::Fate::left)
    return "Its host on " + host + " has given it up, as for a move, a restore or a shutdown.";
  return "Its host on " + host + " has stopped reporting.";
}

}  // namespace

EventJournal EventJournal::from_note(std::string_view note) {
  const JsonTree json = JsonTree::parse(note, nullptr, false);
  EventJournal journal;
  journal.sent_ = static_cast<std::uint64_t>(json_number(json, "sent"));
  for (const JsonTree& each : json_field(json, "events")) {
    journal.events_.push_back({.id = static_cast<std::uint64_t>(json_number(each, "id")),
                               .at_ms = json_number(each, "at_ms"),
                               .kind = json_text(each, "kind"),
                               .subject = json_text(each, "subject"),
                               .message = json_text(each, "message"),
                               .is_quiet = json_field(each, "is_quiet") == true});
  }
  for (const auto& [key, each] : json_field(json, "conditions").items()) {
    journal.conditions_[key] = {.is_sound = json_field(each, "is_sound") == true,
                                .told_at_ms = json_number(each, "told_at_ms"),
                                .faults = json_number(each, "faults")};
  }
  for (const auto& [volume, each] : json_field(json, "owners").items()) {
    journal.owners_[volume] = {.id = json_text(each, "id"),
                               .host = json_text(each, "host"),
                               .failed_at_ms = json_number(each, "failed_at_ms")};
  }
  return journal;
}

std::string EventJournal::to_note() const {
  JsonTree json{{"sent", sent_}};
  for (const ClusterEvent& each : events_) {
    json["events"].push_back({{"id", each.id},
                              {"at_ms", each.at_ms},
                              {"kind", each.kind},
                              {"subject", each.subject},
                              {"message", each.message},
                              {"is_quiet", each.is_quiet}});
  }
  for (const auto& [key, each] : conditions_) {
    if (each.told_at_ms != 0)
      json["conditions"][key] = {
          {"is_sound", each.is_sound}, {"told_at_ms", each.told_at_ms}, {"faults", each.faults}};
  }
  for (const auto& [volume, each] : owners_)
    json["owners"][volume] = {
        {"id", each.id}, {"host", each.host}, {"failed_at_ms", each.failed_at_ms}};
  return to_text(json);
}

void EventJournal::see(std::int64_t now_ms, const Sighting& sighting) {
  std::set<std::string> volumes;
  for (const SeenOwner& seen : sighting.owners) {
    volumes.insert(seen.volume);
    see_owner(now_ms, seen);
  }
  std::set<std::string> keys;
  for (const SeenCondition& seen : sighting.conditions) {
    const std::string key = std::string(kind_of_event(seen.topic, false)) + " " + seen.subject;
    keys.insert(key);
    see_condition(now_ms, seen, conditions_[key]);
  }
  if (!sighting.is_complete) return;
  std::erase_if(owners_, [&](const auto& each) { return !volumes.contains(each.first); });
  std::erase_if(first_owners_, [&](const auto& each) { return !volumes.contains(each.first); });
  std::erase_if(conditions_, [&](const auto& each) {
    // During a takeover, nobody lists the projects.
    const std::string subject = each.first.substr(each.first.find(' ') + 1);
    const auto owner = std::ranges::find(sighting.owners, subject.substr(0, subject.find('/')),
                                         &SeenOwner::volume);
    const bool may_return = subject.contains('/') && owner != sighting.owners.end() &&
                            now_ms - each.second.told_at_ms < kRelapseMs;
    return !keys.contains(each.first) && !may_return;
  });
}

void EventJournal::see_condition(std::int64_t now_ms, const SeenCondition& seen, Condition& known) {
  if (!seen.is_sound) return;
  const bool is_sound = *seen.is_sound;
  if (is_sound == known.is_sound) return known.differs_since_ms.reset();
  const std::int64_t since_ms = std::min(known.differs_since_ms.value_or(now_ms), now_ms);
  known.differs_since_ms = since_ms;
  std::int64_t proof_ms = kFaultProofMs;
  // People restart machines a few times in a row on purpose, but no application.
  const std::int64_t prompt = seen.topic == SeenCondition::Topic::application ? 1 : kPromptFaults;
  for (std::int64_t fault = prompt; is_sound && fault < known.faults && proof_ms < kRelapseMs;
       ++fault)
    proof_ms = std::min(proof_ms * kProofGrowth, kRelapseMs);
  if (now_ms - since_ms < proof_ms) return;
  const bool is_relapse = now_ms - known.told_at_ms < kRelapseMs;
  const std::int64_t faults = is_sound ? known.faults : (is_relapse ? known.faults : 0) + 1;
  known = {.is_sound = is_sound, .told_at_ms = now_ms, .faults = faults};
  add({.at_ms = now_ms,
       .kind = kind_of_event(seen.topic, is_sound),
       .subject = seen.subject,
       .message = seen.message});
}

void EventJournal::see_owner(std::int64_t now_ms, const SeenOwner& seen) {
  using Fate = SeenOwner::Fate;
  const auto known = owners_.find(seen.volume);
  if (known == owners_.end()) {
    if (std::exchange(first_owners_[seen.volume], seen.id) == seen.id && !seen.id.empty())
      owners_[seen.volume] = {.id = seen.id, .host = seen.host};
    return;
  }
  Owner& owner = known->second;
  if (seen.id == owner.id) {
    owner.fate = Fate::unknown;
    return;
  }
  // The report of a silent host expires, as if it had left.
  if (owner.fate == Fate::unknown || seen.former == Fate::failed) owner.fate = seen.former;
  if (seen.id.empty()) return;
  const bool has_failed = owner.fate == Fate::failed;
  const bool is_quiet =
      has_failed && owner.failed_at_ms != 0 && now_ms - owner.failed_at_ms < kRelapseMs;
  add({.at_ms = now_ms,
       .kind = "takeover",
       .subject = seen.volume,
       .message = "Volume " + seen.volume + " is now on " + seen.host + ". " +
                  cause_of_takeover(owner.fate, owner.host),
       .is_quiet = is_quiet});
  owner = {.id = seen.id,
           .host = seen.host,
           .failed_at_ms = has_failed && !is_quiet ? now_ms : owner.failed_at_ms};
}

void EventJournal::add(ClusterEvent event) {
  event.id = std::max(sent_, events_.empty() ? 0 : events_.back().id) + 1;
  if (events_.size() >= kMostEvents) {
    // A loop of failures must not push the others out.
    const auto quiet = std::ranges::find(events_, true, &ClusterEvent::is_quiet);
    events_.erase(quiet != events_.end() ? quiet : events_.begin());
  }
  events_.push_back(std::move(event));
}

std::optional<ClusterEvent> EventJournal::next_to_send() const {
  const auto next = std::ranges::find_if(
      events_, [this](const ClusterEvent& each) { return each.id > sent_ && !each.is_quiet; });
  return next == events_.end() ? std::nullopt : std::optional(*next);
}

std::map<std::string, std::string> EventJournal::owner_ids() const {
  std::map<std::string, std::string> ids;
  for (const auto& [volume, owner] : owners_) ids[volume] = owner.id;
  return ids;
}

}  // namespace quorate
