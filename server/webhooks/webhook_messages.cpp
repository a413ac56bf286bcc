#include "server/webhooks/webhook_messages.hpp"

#include <utility>

#include "core/util/digest.hpp"
#include "server/history/change_json.hpp"

namespace quorate {
namespace {

using BlockRecord = HistoryBlockReader::Record;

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

WebhookMessages::WebhookMessages(const Webhook& webhook, FeedPosition after, std::string mark,
                                 Deliver deliver)
    : webhook_(webhook),
      tables_(webhook.tables.begin(), webhook.tables.end()),
      after_(after),
      mark_(std::move(mark)),
      deliver_(std::move(deliver)) {}

WebhookMessages::Ending WebhookMessages::read(const HistoryBlock& block) {
  index_ = block.place.index;
  time_us_ = block.time_us;
  HistoryBlockReader reader(block.bytes);
  for (BlockRecord record = reader.next(); record != BlockRecord::end;) {
    if (record == BlockRecord::malformed) return Ending::malformed;
    if (record == BlockRecord::begin) begin(reader.transaction());
    if (record == BlockRecord::definition) add_definition(reader);
    if (record == BlockRecord::row && !add_change(reader)) return Ending::given_up;
    if (record == BlockRecord::restore && !send_restore()) return Ending::given_up;
    const bool is_commit = record == BlockRecord::commit;
    record = reader.next();
    if (is_commit && !commit(block.is_last && record == BlockRecord::end)) return Ending::given_up;
  }
  return Ending::done;
}

bool WebhookMessages::is_wanted(std::string_view table) const {
  return tables_.empty() || tables_.contains(table);
}

bool WebhookMessages::has_room_for(std::size_t bytes) const {
  if (!webhook_.part_bytes) return bytes < kUnsetPartBytes;
  return kEnvelopeBytes + transaction_members_.size() + bytes < *webhook_.part_bytes;
}

void WebhookMessages::begin(const HistoryTransaction& transaction) {
  if (transaction.is_continued) return;
  ordinal_ = transaction.ordinal;
  transaction_members_.clear();
  append_transaction_members(transaction_members_, transaction, index_, time_us_);
  parts_sent_ = 0;
}

bool WebhookMessages::add_change(HistoryBlockReader& reader) {
  const bool is_passed = FeedPosition{.entry = index_, .transactions = ordinal_} < after_;
  if (is_passed || !is_wanted(reader.table_name())) return true;
  std::string change;
  append_change(change, *reader.table(), reader.before(), reader.after(), webhook_.integers);
  const bool is_full =
      !unsent_changes_.empty() && !has_room_for(unsent_changes_.size() + change.size());
  if (is_full && !send_changes(std::nullopt)) return false;
  unsent_changes_.append(unsent_changes_.empty() ? "" : ",").append(change);
  return true;
}

void WebhookMessages::add_definition(const HistoryBlockReader& reader) {
  const FeedPosition before{
      .entry = index_, .transactions = ordinal_, .events = ++definition_count_};
  if (before < after_ || !is_wanted(reader.table_name())) return;
  std::string members = transaction_members_;
  append_json_string(members += R"(,"table":)", reader.table_name());
  if (reader.definition().empty()) {
    members += R"(,"sql":null)";
  } else {
    append_json_string(members += R"(,"sql":)", reader.definition());
  }
  definitions_.push_back({.number = definition_count_, .members = std::move(members)});
}

bool WebhookMessages::commit(bool ends_entry) {
  const std::uint32_t count = std::exchange(definition_count_, 0);
  const auto position_after = [&](std::uint32_t definitions) -> FeedPosition {
    if (definitions < count)
      return {.entry = index_, .transactions = ordinal_, .events = definitions + 1};
    if (ends_entry) return FeedPosition::after(index_);
    return {.entry = index_, .transactions = ordinal_ + 1};
  };
  if (!unsent_changes_.empty() && !send_changes(position_after(0))) return false;
  for (const Definition& definition : std::exchange(definitions_, {})) {
    const FeedPosition position = position_after(definition.number);
    if (!send("definition", definition.members, to_string(position), position)) return false;
  }
  return true;
}

// Without a position, more parts follow.
bool WebhookMessages::send_changes(std::optional<FeedPosition> position) {
  std::string members = transaction_members_;
  std::string name = position ? to_string(*position) : "";
  if (!position || parts_sent_ != 0) {
    const std::string part = std::to_string(++parts_sent_);
    members += R"(,"part":)" + part + R"(,"is_last":)" + (position ? "true" : "false");
    name = std::to_string(index_) + '-' + std::to_string(ordinal_ + 1) + '_' +
           name_of_cut(webhook_) + '_' + part;
  }
  members.append(R"(,"changes":[)").append(std::exchange(unsent_changes_, {})) += ']';
  return send("transaction", members, name, position);
}

bool WebhookMessages::send_restore() {
  const FeedPosition position = FeedPosition::after(index_);
  std::string members = R"("index":)" + std::to_string(index_);
  append_json_string(members += R"(,"time":)", history_time_text(time_us_));
  return send("restore", members, to_string(position), position);
}

bool WebhookMessages::send(std::string_view type, std::string_view members, const std::string& name,
                           std::optional<FeedPosition> position) {
  WebhookMessage message{
      .id = "msg_" + webhook_.id + '_' + name + mark_, .body = {}, .position = position};
  std::string& body = message.body;
  append_json_string(body += R"({"type":)", type);
  append_json_string(body += R"(,"timestamp":)", history_time_text(time_us_));
  body.append(R"(,"data":{)").append(members);
  if (position) append_json_string(body += R"(,"position":)", to_string(*position) + mark_);
  body += "}}";
  return deliver_(message);
}

}  // namespace quorate
