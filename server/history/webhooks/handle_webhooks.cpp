// GET /v1/webhooks, and GET, PUT and DELETE /v1/webhooks/{name}
#include <set>
#include <utility>

#include "base/json/json_tree.hpp"
#include "base/secrets/secrets.hpp"
#include "core/commands/command.hpp"
#include "core/history/history_time.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/history/database_marks.hpp"
#include "server/history/webhooks/webhook_control.hpp"
#include "server/history/webhooks/webhook_handlers.hpp"
#include "server/history/webhooks/webhook_request.hpp"
#include "server/history/webhooks/webhook_signature.hpp"
#include "server/http/request_target.hpp"

namespace quorate {
namespace {

// Below what common proxies and frameworks accept by default.
constexpr std::size_t kUsualPartBytes = 64UL * 1024;

boost::asio::awaitable<Result<HistoryPage>> read_webhook_notes(const DatabaseAccess& access,
                                                               const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) co_return fail(known);
  if (auto supported = check_history_engine(access.dialect); !supported) co_return fail(supported);
  co_return co_await read_notes(access, request, deadline_after(access.limits.default_timeout));
}

boost::asio::awaitable<Result<WriteReceipt>> write_definition(
    const DatabaseAccess& access, WebhookControl& webhooks, const HttpRequest& request,
    std::string name, std::optional<std::string> note, bool is_first = false) {
  const WriteOptions options = default_options(access.limits, request);
  if (note) {
    const Result<void> announced = co_await webhooks.announce(options.deadline, request.context.id);
    if (!announced) co_return fail(announced);
  }
  Transaction command =
      command_transaction(NoteCommand{.key = definition_key(name), .value = std::move(note)});
  if (is_first)
    command.statements.push_back(
        command_statement(NoteCommand{.key = kPlainIdsNote, .value = "0"}));
  Result<WriteReceipt> receipt =
      co_await write_transaction(access.database, std::move(command), options);
  webhooks.wake();
  co_return receipt;
}

std::string webhook_name(const HttpRequest& request) {
  return percent_decoded(request.path_arguments.front());
}

std::unexpected<Error> no_such_webhook(const std::string& name) {
  return fail(ErrorCode::not_found,
              "There is no webhook \"" + name + "\". GET /v1/webhooks lists what there is.");
}

// The process that sends knows more than it has saved.
DeliveryState known_state(const WebhookControl& webhooks, const HistoryPage& page,
                          const Webhook& webhook) {
  DeliveryState state = webhooks.state_of(webhook).value_or(
      DeliveryState{.progress = progress_in(page.notes, webhook)});
  // A PUT would be refused with a name that only a migration has used.
  std::erase_if(state.progress.new_names,
                [&page](const std::string& name) { return !page.settings.since(name); });
  return state;
}

JsonTree webhook_json(const Webhook& webhook, const DeliveryState& state, std::uint64_t index,
                      const std::string& mark) {
  const WebhookProgress& progress = state.progress;
  const char* const running = progress.error.empty() ? "delivering" : "retrying";
  JsonTree json{{"name", webhook.name},
                {"url", webhook.url},
                {"tables", webhook.tables},
                {"integers", webhook.integers == IntegerStyle::string ? "string" : "number"},
                {"position", to_string(progress.position) + mark},
                {"state", progress.is_stopped ? "stopped" : running},
                {"index", index}};
  for (const std::string& name : progress.new_names) json["tables"].push_back(name);
  if (webhook.part_bytes) json["part_bytes"] = *webhook.part_bytes;
  if (progress.error.empty()) return json;
  json["last_error"] = state.last_error.empty() ? progress.error : state.last_error;
  json["failing_since"] = history_time_text(progress.failing_since_us);
  if (state.attempts != 0) json["attempts"] = state.attempts;
  return json;
}

Webhook changed_webhook(Webhook webhook, const WebhookRequest& wanted, std::uint64_t index) {
  if (webhook.id.empty()) {
    webhook.id = random_id();
    webhook.secret = make_webhook_secret();
    webhook.part_bytes = kUsualPartBytes;
  }
  if (webhook.run.empty() || wanted.after || wanted.skips_to_now) {
    webhook.run = random_id();
    webhook.start = wanted.after.value_or(FeedPosition::after(index));
  }
  webhook.revision = random_id();
  webhook.url = wanted.url;
  webhook.secret = wanted.secret.value_or(webhook.secret);
  webhook.tables = wanted.tables;
  webhook.integers = wanted.integers;
  if (wanted.part_bytes) webhook.part_bytes = wanted.part_bytes;
  webhook.checked_index = index;
  return webhook;
}

// A table that is new in the list of a continuing webhook only needs a history now. The others must
// have had one since the position.
std::optional<HistoryGap> find_gap_after_change(const HistoryPage& page, Webhook before,
                                                const Webhook& after,
                                                const FeedPosition& position) {
  if (before.run != after.run) {
    before.tables = after.tables;
    before.checked_index = 0;
  }
  const std::set<std::string, TableNameOrder> listed(after.tables.begin(), after.tables.end());
  std::erase_if(before.tables, [&listed](const auto& table) { return !listed.contains(table); });
  const std::optional<HistoryGap> gap = find_webhook_gap(page, before, position);
  return gap ? gap : find_webhook_gap(page, after, position);
}

}  // namespace

HandlerResult get_webhooks(const ServedDatabase& served, const HttpRequest& request) {
  const Result<HistoryPage> page = co_await read_webhook_notes(served.access, request);
  if (!page) co_return fail(page);
  const Result<std::string> mark = list_mark(served.access);
  if (!mark) co_return fail(mark);
  JsonTree list = JsonTree::array();
  for (const Webhook& webhook : webhooks_in(page->notes))
    list.push_back(
        webhook_json(webhook, known_state(*served.webhooks, *page, webhook), page->through, *mark));
  const JsonTree body{{"webhooks", std::move(list)}, {"index", page->through}};
  co_return HttpResponse{.index = page->through, .body = to_text(body)};
}

HandlerResult get_webhook(const ServedDatabase& served, const HttpRequest& request) {
  const Result<HistoryPage> page = co_await read_webhook_notes(served.access, request);
  if (!page) co_return fail(page);
  const std::optional<Webhook> webhook = find_webhook(page->notes, webhook_name(request));
  if (!webhook) co_return no_such_webhook(webhook_name(request));
  const Result<std::string> mark = list_mark(served.access);
  if (!mark) co_return fail(mark);
  const JsonTree body =
      webhook_json(*webhook, known_state(*served.webhooks, *page, *webhook), page->through, *mark);
  co_return HttpResponse{.index = page->through, .body = to_text(body)};
}

HandlerResult put_webhook(const ServedDatabase& served, const HttpRequest& request) {
  const Result<HistoryPage> page = co_await read_webhook_notes(served.access, request);
  if (!page) co_return fail(page);
  const std::string name = webhook_name(request);
  if (auto valid = check_webhook_name(name); !valid) co_return fail(valid);
  const Result<WebhookRequest> wanted = decode_webhook_request(request.body, served.limits.json);
  if (!wanted) co_return fail(wanted);
  if (auto target = allowed_target(wanted->url, served.limits.history.webhook_hosts); !target)
    co_return fail(target);
  const Result<std::string> mark = list_mark(served.access);
  if (!mark) co_return fail(mark);
  if (auto own = check_list_mark(wanted->after_mark, *mark, "/after"); !own) co_return fail(own);
  const FeedPosition after = wanted->after.value_or(FeedPosition());
  const bool is_past = co_await has_log_reached(served.access, *page, after.index());
  if (!is_past) {
    co_return fail(ErrorCode::malformed_request,
                   "/after is beyond the latest index, " + std::to_string(page->through) + ".");
  }
  const Webhook before = find_webhook(page->notes, name).value_or(Webhook{.name = name});
  const bool is_new = before.id.empty();
  if (is_new && webhooks_in(page->notes).size() >= kMaxWebhooks) {
    co_return fail(ErrorCode::limit_exceeded,
                   "There are " + std::to_string(kMaxWebhooks) + " webhooks. Delete one first.");
  }
  const Webhook webhook = changed_webhook(before, *wanted, page->through);
  const FeedPosition position = webhook.run == before.run
                                    ? known_state(*served.webhooks, *page, before).progress.position
                                    : webhook.start;
  if (const auto gap = find_gap_after_change(*page, before, webhook, position))
    co_return gap_response(*gap, request.context.id);
  const Result<WriteReceipt> receipt =
      co_await write_definition(served.access, *served.webhooks, request, name, to_note(webhook),
                                webhooks_in(page->notes).empty());
  if (!receipt) co_return fail(receipt);
  JsonTree body =
      webhook_json(webhook, {.progress = {.position = position}}, receipt->index, *mark);
  if (is_new || wanted->secret) body["secret"] = webhook.secret;
  co_return HttpResponse{
      .headers = {{"Cache-Control", "no-store"}}, .index = receipt->index, .body = to_text(body)};
}

HandlerResult delete_webhook(const ServedDatabase& served, const HttpRequest& request) {
  const Result<HistoryPage> page = co_await read_webhook_notes(served.access, request);
  if (!page) co_return fail(page);
  const std::string name = webhook_name(request);
  if (!page->notes.contains(definition_key(name))) co_return no_such_webhook(name);
  const Result<WriteReceipt> receipt =
      co_await write_definition(served.access, *served.webhooks, request, name, std::nullopt);
  if (!receipt) co_return fail(receipt);
  co_return HttpResponse{.status = 204, .index = receipt->index};
}

}  // namespace quorate
