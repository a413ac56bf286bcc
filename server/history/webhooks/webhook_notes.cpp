#include "server/history/webhooks/webhook_notes.hpp"

#include <algorithm>
#include <utility>

#include "base/json/json_tree.hpp"

namespace quorate {
namespace {

constexpr std::string_view kDefinitionPrefix = "webhook/";
constexpr std::string_view kProgressPrefix = "webhook-progress/";

std::optional<Webhook> decode_webhook(std::string_view name, std::string_view note) try {
  const JsonTree json = JsonTree::parse(note);
  const auto start = parse_feed_position(json.at("start").get<std::string>());
  if (!start) return std::nullopt;
  const bool quotes_integers = json.at("quotes_integers");
  std::optional<std::size_t> part_bytes;
  if (const auto given = json.find("part_bytes"); given != json.end() && !given->is_null())
    part_bytes = given->get<std::size_t>();
  return Webhook{.name = std::string(name),
                 .id = json.at("id"),
                 .run = json.at("run"),
                 .revision = json.at("revision"),
                 .url = json.at("url"),
                 .secret = json.at("secret"),
                 .tables = json.at("tables"),
                 .integers = quotes_integers ? IntegerStyle::string : IntegerStyle::number,
                 .part_bytes = part_bytes,
                 .start = *start,
                 .checked_index = json.at("checked_index")};
} catch (const JsonTree::exception&) {
  return std::nullopt;
}

std::optional<WebhookProgress> decode_progress(std::string_view note) try {
  const JsonTree json = JsonTree::parse(note);
  const auto position = parse_feed_position(json.at("position").get<std::string>());
  if (!position) return std::nullopt;
  return WebhookProgress{.position = *position,
                         .revision = json.at("revision"),
                         .is_stopped = json.at("is_stopped"),
                         .error = json.at("error"),
                         .failing_since_us = json.at("failing_since_us"),
                         .new_names = json.value("new_names", std::vector<std::string>())};
} catch (const JsonTree::exception&) {
  return std::nullopt;
}

}  // namespace

std::string definition_key(std::string_view name) {
  return std::string(kDefinitionPrefix).append(name);
}

std::string progress_key(const Webhook& webhook) {
  return std::string(kProgressPrefix) + webhook.name + '/' + webhook.run;
}

bool is_progress_key(std::string_view key) {
  return key.starts_with(kProgressPrefix);
}

std::string to_note(const Webhook& webhook) {
  return to_text({{"id", webhook.id},
                  {"run", webhook.run},
                  {"revision", webhook.revision},
                  {"url", webhook.url},
                  {"secret", webhook.secret},
                  {"tables", webhook.tables},
                  {"quotes_integers", webhook.integers == IntegerStyle::string},
                  {"part_bytes", webhook.part_bytes ? JsonTree(*webhook.part_bytes) : JsonTree()},
                  {"start", to_string(webhook.start)},
                  {"checked_index", webhook.checked_index}});
}

std::string to_note(const WebhookProgress& progress) {
  return to_text({{"position", to_string(progress.position)},
                  {"revision", progress.revision},
                  {"is_stopped", progress.is_stopped},
                  {"error", progress.error},
                  {"failing_since_us", progress.failing_since_us},
                  {"new_names", progress.new_names}});
}

std::vector<Webhook> webhooks_in(const HistoryNotes& notes) {
  std::vector<Webhook> webhooks;
  for (const auto& [key, note] : notes) {
    if (!key.starts_with(kDefinitionPrefix)) continue;
    if (auto webhook = decode_webhook(key.substr(kDefinitionPrefix.size()), note))
      webhooks.push_back(std::move(*webhook));
  }
  return webhooks;
}

std::optional<Webhook> find_webhook(const HistoryNotes& notes, std::string_view name) {
  const auto note = notes.find(definition_key(name));
  return note == notes.end() ? std::nullopt : decode_webhook(name, note->second);
}

WebhookProgress progress_in(const HistoryNotes& notes, const Webhook& webhook) {
  const auto note = notes.find(progress_key(webhook));
  const auto saved = note == notes.end() ? std::nullopt : decode_progress(note->second);
  if (saved && saved->revision == webhook.revision) return *saved;
  return {.position = saved ? saved->position : webhook.start, .revision = webhook.revision};
}

std::optional<HistoryGap> find_webhook_gap(const HistoryPage& page, const Webhook& webhook,
                                           const FeedPosition& position) {
  const std::uint64_t passed = position.done();
  for (const std::string& table : webhook.tables) {
    if (auto gap = find_gap(page, table, std::max(passed, webhook.checked_index))) return gap;
  }
  if (!page.settings.is_on()) return find_gap(page, "", passed);
  if (passed >= page.oldest) return std::nullopt;
  return HistoryGap{.detail = "The changes up to index " + std::to_string(page.oldest) +
                              " have expired, and the webhook is at " + to_string(position) + ".",
                    .oldest = page.oldest};
}

}  // namespace quorate
