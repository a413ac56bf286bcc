// A place between two events of a feed. It depends only on the history, so it is the same on every
// node and for every filter.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

struct FeedPosition {
  // All entries before this one are done.
  std::uint64_t entry = 1;
  // So are this many of its transactions,
  std::uint32_t transactions = 0;
  // and this many events of the next: the one with its changes, then one for each definition.
  std::uint32_t events = 0;
  auto operator<=>(const FeedPosition&) const = default;

  static FeedPosition after(std::uint64_t index) { return {.entry = index + 1}; }
  // The last entry that is done completely.
  std::uint64_t done() const { return entry - 1; }
  // The last entry of which anything is done.
  std::uint64_t index() const { return transactions == 0 && events == 0 ? done() : entry; }
};

// Returns INDEX, INDEX-TRANSACTIONS or INDEX-TRANSACTIONS-EVENTS.
std::string to_string(const FeedPosition& position);
// Ignores a mark. Returns nullopt if the text is no position.
std::optional<FeedPosition> parse_feed_position(std::string_view text);

// Returns what a cluster appends to the positions of its events, such as "_5be0c7a1". A cluster
// that is restored from a backup, or recovered, gives later indexes to other transactions than the
// former one did, so it must not take that one's positions.
std::string mark_of_cluster(std::string_view cluster_id);
// The same for a database other than `main`, from its identity_of_database(). It is longer, so that
// no two of 100,000 databases have the same.
std::string mark_of_database(std::string_view identity);
bool is_mark_of_database(std::string_view mark);
// Returns the mark at the end of a position; empty if it has none, like a plain index.
std::string_view mark_in(std::string_view position);

}  // namespace quorate
