// Turns what the leader sees each second into the few events that people should hear of. It is a
// pure function of the times and the sightings, and the next leader continues from its note.
//
// Threads: one at a time. Times are in milliseconds since 1970.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

// Of the note in the database `main`.
inline constexpr const char* kEventsNote = "events";

struct ClusterEvent {
  std::uint64_t id = 0;
  std::int64_t at_ms = 0;
  // They are part of the API.
  std::string kind = {};
  // A node, a volume, VOLUME/PROJECT, or "backup".
  std::string subject = {};
  std::string message = {};
  // It is only listed, and not sent.
  bool is_quiet = false;
};

// Something that can go wrong, and right again.
struct SeenCondition {
  enum class Topic : std::uint8_t { node, standby, application, backup };

  Topic topic = Topic::node;
  std::string subject = {};
  // nullopt while nothing tells.
  std::optional<bool> is_sound = {};
  // Says so to people.
  std::string message = {};
};

struct SeenOwner {
  enum class Fate : std::uint8_t { unknown, silent, failed, left };

  std::string volume = {};
  // Both are empty while it has none that reports.
  std::string id = {};
  std::string host = {};
  // Of the one that EventJournal::owner_ids() names.
  Fate former = Fate::unknown;
};

// What it leaves out no longer exists, and is forgotten.
struct Sighting {
  std::vector<SeenCondition> conditions = {};
  std::vector<SeenOwner> owners = {};
  // False if the volumes could not be read. Nothing is forgotten then.
  bool is_complete = true;
};

class EventJournal {
 public:
  static constexpr std::size_t kMostEvents = 100;

  // A note that cannot be read counts as empty.
  static EventJournal from_note(std::string_view note);
  // It changes only with an event, a delivery, or a volume's first or last owner.
  std::string to_note() const;

  void see(std::int64_t now_ms, const Sighting& sighting);

  // Oldest first.
  const std::deque<ClusterEvent>& events() const { return events_; }
  // Returns the oldest that is still to be sent.
  std::optional<ClusterEvent> next_to_send() const;
  void note_sent(std::uint64_t id) { sent_ = std::max(sent_, id); }
  // The id of each volume's last owner.
  std::map<std::string, std::string> owner_ids() const;

 private:
  struct Condition {
    // As people were last told.
    bool is_sound = true;
    std::int64_t told_at_ms = 0;
    // In a series without an hour's rest. The more there were, the longer it must be sound before
    // people are told.
    std::int64_t faults = 0;
    // Since when it differs from that. It is not stored.
    std::optional<std::int64_t> differs_since_ms = {};
  };
  struct Owner {
    std::string id = {};
    std::string host = {};
    // Of the last takeover after a failure of the application that was sent.
    std::int64_t failed_at_ms = 0;
    // It is not stored.
    SeenOwner::Fate fate = SeenOwner::Fate::unknown;
  };

  void see_condition(std::int64_t now_ms, const SeenCondition& seen, Condition& known);
  void see_owner(std::int64_t now_ms, const SeenOwner& seen);
  void add(ClusterEvent event);

  std::deque<ClusterEvent> events_;
  std::uint64_t sent_ = 0;
  std::map<std::string, Condition> conditions_;
  std::map<std::string, Owner> owners_;
  // A volume's first owner counts once it is seen twice, since an import owns it for a moment.
  std::map<std::string, std::string> first_owners_;
};

}  // namespace quorate
