// Makes the messages of one webhook from what its cursor finds. Bodies and ids depend only on the
// history and the webhook, so every leader makes the same. It holds one message at a time.
#pragma once

#include "server/history/feeds/history_cursor.hpp"
#include "server/history/webhooks/webhook_notes.hpp"

namespace quorate {

struct WebhookMessage {
  // Empty until the message is complete. The body has only changes until then.
  std::string id = {};
  OutgoingText body = {};
  // Reached once it is delivered. nullopt if more parts follow.
  std::optional<FeedPosition> position = {};
  // Of the current transaction, before this message.
  std::uint32_t parts_before = 0;
  // When the transaction was committed, as Unix time.
  std::int64_t time_us = 0;
};

class WebhookMessages : public ChangeSink {
 protected:
  // Positions and ids get `mark`: see feed_mark(). Bodies name the database, unless `database` is
  // empty.
  WebhookMessages(Webhook webhook, std::string mark, std::string_view database);

  // Learns which positions and ids get a stamp: see kStampsNote and kPlainIdsNote.
  void follow_stamp_notes(const HistoryNotes& notes);

  // Replaces the message with the one that tells that the database has been deleted.
  void make_last_message();

  bool is_full() const final { return !message_.id.empty(); }

  const Webhook webhook_;
  WebhookMessage message_;

 private:
  const OutgoingText& output() const final { return message_.body; }
  bool consider(const HistoryTable&, RowImages&) final { return make_room_for(0); }
  bool take_change(const DecidedEvent& transaction, const OutgoingText& change) final;
  void take_event(const DecidedEvent& event, FeedPosition position) final;
  bool make_room_for(std::size_t bytes);
  void open_body(std::string_view type);
  void begin(const DecidedEvent& event);
  void complete(std::string_view type, std::optional<FeedPosition> position);

  const std::string mark_;
  bool stamps_ = false;
  std::uint64_t plain_ids_through_ = 0;
  // Of the latest event.
  std::string position_mark_;
  std::string id_mark_;
  // The JSON member that names the database, or nothing.
  std::string database_member_;
  // Of the message's event: its members, and its index and number within the entry.
  std::string members_;
  std::string transaction_name_;
};

}  // namespace quorate
