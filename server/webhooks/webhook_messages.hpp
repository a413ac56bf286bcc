// Makes the messages of one webhook from blocks of the history. Bodies and ids depend only on the
// history and the webhook, so every leader makes the same. It holds one message at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/history/history_block.hpp"
#include "server/webhooks/webhook_notes.hpp"

namespace quorate {

struct WebhookMessage {
  std::string id;
  std::string body;
  // Reached once it is delivered. nullopt if more parts follow.
  std::optional<FeedPosition> position;
};

class WebhookMessages {
 public:
  // Returns false to give up.
  using Deliver = std::function<bool(const WebhookMessage&)>;
  enum class Ending : std::uint8_t { done, given_up, malformed };

  // Leaves out all events up to `after`. The webhook must outlive this. Positions and ids get
  // `mark`: see mark_of_cluster().
  WebhookMessages(const Webhook& webhook, FeedPosition after, std::string mark, Deliver deliver);

  // Delivers the messages that this block completes. Blocks must come in order, from the first of
  // an entry on.
  Ending read(const HistoryBlock& block);

 private:
  struct Definition {
    // Counts all definitions of the transaction, from 1.
    std::uint32_t number;
    // As JSON.
    std::string members;
  };

  bool is_wanted(std::string_view table) const;
  // Whether the current transaction's message may have changes of this size.
  bool has_room_for(std::size_t bytes) const;
  void begin(const HistoryTransaction& transaction);
  bool add_change(HistoryBlockReader& reader);
  void add_definition(const HistoryBlockReader& reader);
  bool commit(bool ends_entry);
  bool send_changes(std::optional<FeedPosition> position);
  bool send_restore();
  bool send(std::string_view type, std::string_view members, const std::string& name,
            std::optional<FeedPosition> position);

  const Webhook& webhook_;
  const std::set<std::string, TableNameOrder> tables_;
  const FeedPosition after_;
  const std::string mark_;
  const Deliver deliver_;

  // Of the current entry.
  std::uint64_t index_ = 0;
  std::int64_t time_us_ = 0;
  // Of the current transaction.
  std::uint32_t ordinal_ = 0;
  std::string transaction_members_;
  std::string unsent_changes_;
  std::uint32_t parts_sent_ = 0;
  std::uint32_t definition_count_ = 0;
  std::vector<Definition> definitions_;
};

}  // namespace quorate
