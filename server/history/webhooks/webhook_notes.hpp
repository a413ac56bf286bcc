// Webhooks as they are stored: in notes beside the history, as JSON. Admins write one note of a
// webhook and the leader another, so neither can overwrite the other's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json/json_writer.hpp"
#include "core/history/history_query.hpp"
#include "server/api/history_access.hpp"
#include "server/history/feed_position.hpp"

namespace quorate {

using HistoryNotes = std::map<std::string, std::string>;

// Has an index. The ids of messages about later entries are stamped like positions
// (server/history/position_stamp.hpp). Receivers may know the others by their plain ids. Nothing is
// delivered without this note.
inline constexpr const char* kPlainIdsNote = "plain message ids through";

struct Webhook {
  std::string name;
  // Random, and part of each message's id. Stays until the webhook is deleted.
  std::string id = {};
  // Random. Changes whenever an admin sets the position, which voids earlier progress.
  std::string run = {};
  // Random. Changes with each PUT, which voids earlier failures.
  std::string revision = {};
  std::string url = {};
  std::string secret = {};
  // Empty: all that have a history.
  std::vector<std::string> tables = {};
  IntegerStyle integers = IntegerStyle::number;
  // The largest body, unless it has only one change. nullopt in webhooks that were stored without
  // it: their parts have up to 1 MiB of changes, and must keep their ids.
  std::optional<std::size_t> part_bytes = {};
  // Where this run begins.
  FeedPosition start = {};
  // The tables had a history at this index. One that was added to the list may have got it later
  // than the webhook's position, which is no gap.
  std::uint64_t checked_index = 0;
};

struct WebhookProgress {
  // Nothing up to here is left to deliver.
  FeedPosition position = {};
  // The other members apply to this Webhook::revision.
  std::string revision = {};
  bool is_stopped = false;
  // Why it has stopped, or why the current series of failures began. Empty if all is well.
  std::string error = {};
  // Unix time.
  std::int64_t failing_since_us = 0;
  // See HistoryCursor::Spot.
  std::vector<std::string> new_names = {};
  bool operator==(const WebhookProgress&) const = default;
};

std::string definition_key(std::string_view name);
std::string progress_key(const Webhook& webhook);
bool is_progress_key(std::string_view key);

std::string to_note(const Webhook& webhook);
std::string to_note(const WebhookProgress& progress);

// Notes that cannot be read count as missing. The list is sorted by name.
std::vector<Webhook> webhooks_in(const HistoryNotes& notes);
std::optional<Webhook> find_webhook(const HistoryNotes& notes, std::string_view name);
WebhookProgress progress_in(const HistoryNotes& notes, const Webhook& webhook);

// Returns nullopt if the history has all that the webhook must deliver after this position.
std::optional<HistoryGap> find_webhook_gap(const HistoryPage& page, const Webhook& webhook,
                                           const FeedPosition& position);

}  // namespace quorate
