#include "server/events/event_journal.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

using OwnerFate = SeenOwner::Fate;
using Kinds = std::vector<std::string>;

struct WatchedJournal {
  // Returns the kinds of the events that are sent meanwhile.
  Kinds watch(int seconds, const Sighting& sighting) {
    Kinds kinds;
    for (; seconds > 0; --seconds) {
      journal.see(now_ms += 1'000, sighting);
      for (auto event = journal.next_to_send(); event; event = journal.next_to_send()) {
        kinds.push_back(event->kind);
        journal.note_sent(event->id);
      }
    }
    return kinds;
  }
  void change_leader() { journal = EventJournal::from_note(journal.to_note()); }

  EventJournal journal;
  std::int64_t now_ms = 1'000'000;
};

Sighting node_that(std::optional<bool> is_sound) {
  return {.conditions = {{.subject = "n1", .is_sound = is_sound, .message = "So it is."}}};
}

Sighting owned_by(const std::string& host, OwnerFate former = OwnerFate::unknown) {
  return {.owners = {{.volume = "home", .id = host, .host = host, .former = former}}};
}

TEST_CASE("a fault is told once after ten seconds, and so is its end, whichever node leads") {
  WatchedJournal watched;
  CHECK(watched.watch(10, node_that(false)).empty());
  CHECK(watched.watch(60, node_that(true)).empty());
  CHECK(watched.watch(11, node_that(false)) == Kinds{"node_lost"});
  watched.change_leader();
  CHECK(watched.watch(600, node_that(false)).empty());
  CHECK(watched.watch(600, node_that(std::nullopt)).empty());
  CHECK(watched.watch(600, node_that(true)) == Kinds{"node_back"});
}

TEST_CASE("what fails every other minute for a day causes a handful of messages") {
  WatchedJournal watched;
  std::size_t count = 0;
  for (int minute = 0; minute < 24 * 60; ++minute)
    count += watched.watch(60, node_that(minute % 2 == 0)).size();
  CHECK(count == 9);
}

TEST_CASE("a takeover is told at once with its cause, also if the leader has died with the owner") {
  WatchedJournal watched;
  CHECK(watched.watch(1, owned_by("import")).empty());
  CHECK(watched.watch(5, owned_by("m1")).empty());
  watched.change_leader();
  CHECK(watched.watch(100, owned_by("", OwnerFate::silent)).empty());
  CHECK(watched.watch(1, owned_by("m2", OwnerFate::left)) == Kinds{"takeover"});
  CHECK(watched.journal.events().back().message ==
        "Volume home is now on m2. Its host on m1 has stopped reporting.");
}

TEST_CASE("takeovers in a crash loop are sent once an hour, and push no other event out") {
  WatchedJournal watched;
  watched.watch(2, owned_by("m0"));
  watched.watch(1, owned_by("first", OwnerFate::left));
  std::size_t count = 0;
  for (int turn = 0; turn < 700; ++turn)
    count += watched.watch(10, owned_by(std::to_string(turn), OwnerFate::failed)).size();
  CHECK(count == 2);
  CHECK(watched.journal.events().size() == EventJournal::kMostEvents);
  CHECK(watched.journal.events().front().id == 1);
}

TEST_CASE("the next leader sends what the former could not, and a quiet cluster stores nothing") {
  WatchedJournal watched;
  const std::string empty = watched.journal.to_note();
  watched.watch(100, node_that(true));
  CHECK(watched.journal.to_note() == empty);
  watched.watch(2, owned_by("m1"));
  watched.journal.see(watched.now_ms, owned_by("m2"));
  watched.change_leader();
  CHECK(watched.watch(5, {.is_complete = false}) == Kinds{"takeover"});
  CHECK(watched.watch(5, owned_by("m2")).empty());
}

}  // namespace
}  // namespace quorate
