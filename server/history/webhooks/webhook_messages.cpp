#include "server/history/webhooks/webhook_messages.hpp"

#include <utility>

#include "base/util/digest.hpp"
#include "base/util/unix_time.hpp"
#include "base/util/whole_number.hpp"
#include "core/history/history_time.hpp"
#include "server/history/change_json.hpp"
#include "server/history/position_stamp.hpp"

namespace quorate {
namespace {

// See Webhook::part_bytes.
constexpr std::size_t kUnsetPartBytes = 1024UL * 1024;
// More than a body needs beside the transaction's members and changes. Another number would give
// other changes to the same ids.
constexpr std::size_t kEnvelopeBytes = 256;

// These settings decide where a transaction is cut. With others, a part has other changes, so it
// must not be taken for one that the receiver has.
std::string name_of_cut(const Webhook& webhook) {
  constexpr std::size_t kDigits = 8;
  std::string settings = webhook.integers == IntegerStyle::string ? "string" : "number";
  append_json_strings(settings, webhook.tables);
  if (webhook.part_bytes) settings += std::to_string(*webhook.part_bytes);
  return to_string(digest_of(settings)).substr(0, kDigits);
}

}  // namespace

WebhookMessages::WebhookMessages(Webhook webhook, std::string mark, std::string_view database)
    : ChangeSink(webhook.integers), webhook_(std::move(webhook)), mark_(std::move(mark)) {
  if (!database.empty()) append_json_string(database_member_ += R"(,"database":)", database);
}

void WebhookMessages::follow_stamp_notes(const HistoryNotes& notes) {
  stamps_ = notes.contains(kStampsNote);
  if (const auto note = notes.find(kPlainIdsNote); note != notes.end())
    plain_ids_through_ = whole_number<std::uint64_t>(note->second).value_or(0);
}

void WebhookMessages::make_last_message() {
  message_ = {.id = "msg_" + webhook_.id + "_deleted" + mark_, .time_us = unix_ms() * 1'000};
  open_body("deleted");
  message_.body.own += "}}";
}

void WebhookMessages::open_body(std::string_view type) {
  std::string& body = message_.body.own;
  append_json_string(body += R"({"type":)", type);
  append_json_string(body += R"(,"timestamp":)", history_time_text(message_.time_us));
  body.append(database_member_).append(R"(,"data":{)");
}

// Returns false, and completes a part, if the message has changes and no room for so much more.
bool WebhookMessages::make_room_for(std::size_t bytes) {
  if (message_.body.empty()) return true;
  bytes += message_.body.size() + database_member_.size();
  const bool has_room = webhook_.part_bytes
                            ? kEnvelopeBytes + members_.size() + bytes < *webhook_.part_bytes
                            : bytes < kUnsetPartBytes;
  if (!has_room) complete("transaction", std::nullopt);
  return has_room;
}

void WebhookMessages::begin(const DecidedEvent& event) {
  members_.clear();
  event.append_members(members_);
  transaction_name_ =
      std::to_string(event.block.place.index) + '-' + std::to_string(event.transaction.ordinal + 1);
  message_.time_us = event.block.time_us;
  const std::string stamped = stamped_mark(mark_, event.block);
  position_mark_ = stamps_ ? stamped : mark_;
  id_mark_ = event.block.place.index > plain_ids_through_ ? stamped : mark_;
}

bool WebhookMessages::take_change(const DecidedEvent& transaction, const OutgoingText& change) {
  if (!make_room_for(change.size())) return false;
  if (message_.body.empty()) {
    begin(transaction);
  } else {
    message_.body.own += ',';
  }
  message_.body.append(change);
  return true;
}

void WebhookMessages::take_event(const DecidedEvent& event, FeedPosition position) {
  begin(event);
  complete(event.type, position);
}

// Without a position, more parts follow.
void WebhookMessages::complete(std::string_view type, std::optional<FeedPosition> position) {
  const OutgoingText changes = std::exchange(message_.body, {});
  std::string& body = message_.body.own;
  body.reserve(kEnvelopeBytes + members_.size() + database_member_.size() + changes.own.size());
  open_body(type);
  body += members_;
  std::string name = position ? to_string(*position) : "";
  if (!position || message_.parts_before != 0) {
    const std::string part = std::to_string(message_.parts_before + 1);
    body += R"(,"part":)" + part + R"(,"is_last":)" + (position ? "true" : "false");
    name = transaction_name_ + '_' + name_of_cut(webhook_) + '_' + part;
  }
  if (!changes.empty()) {
    body += R"(,"changes":[)";
    message_.body.append(changes);
    body += ']';
  }
  if (position)
    append_json_string(body += R"(,"position":)", to_string(*position) + position_mark_);
  body += "}}";
  message_.id = "msg_" + webhook_.id + '_' + name + id_mark_;
  message_.position = position;
}

}  // namespace quorate
