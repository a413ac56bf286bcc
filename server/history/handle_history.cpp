// GET and PUT /v1/history
#include <algorithm>
#include <utility>

#include "base/json/json_tree.hpp"
#include "core/commands/command.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/api/served_database.hpp"
#include "server/history/history_handlers.hpp"
#include "server/history/position_stamp.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxHistoryTables = 10'000;
constexpr std::int64_t kMaxKeepSeconds = 100L * 366 * 24 * 3'600;
constexpr std::int64_t kLeastKeepBytes = 1024;

// The members of a request. Those that it leaves out stay as they are.
struct HistoryChange {
  std::optional<std::vector<std::string>> tables;
  std::optional<bool> all_tables;
  std::optional<std::int64_t> keep_seconds;
  std::optional<std::int64_t> keep_bytes;
};

Result<HistoryChange> decode_settings_change(const JsonLimits& json_limits, std::string_view text) {
  constexpr std::string_view kList = R"(an array of names (for all, send "all_tables": true))";
  HistoryChange change;
  const Result<void> decoded =
      decode_body(text, json_limits,
                  {{"tables", change.tables, expect_tables, kMaxHistoryTables, kList},
                   {"all_tables", change.all_tables, expect_boolean},
                   {"keep_seconds", change.keep_seconds, expect_integer, 1, kMaxKeepSeconds},
                   {"keep_bytes", change.keep_bytes, expect_integer, kLeastKeepBytes, INT64_MAX}});
  if (!decoded) return fail(decoded);
  const JsonPointer root;
  if (change.all_tables == true && change.tables && !change.tables->empty())
    return malformed(root.at("tables"), R"(must be empty or left out with "all_tables": true.)");
  return change;
}

HistorySettings with_change(HistorySettings settings, const HistoryChange& change) {
  if (change.all_tables == true) {
    settings.all_since = 0;
  } else if (change.tables || (change.all_tables && settings.all_since)) {
    settings.all_since.reset();
    settings.tables.clear();
    for (const std::string& table : change.tables.value_or(std::vector<std::string>()))
      settings.tables[table] = 0;
  }
  settings.keep_seconds = change.keep_seconds.value_or(settings.keep_seconds);
  if (change.keep_bytes) settings.keep_bytes = static_cast<std::uint64_t>(*change.keep_bytes);
  return settings;
}

HttpResponse settings_response(const HistoryPage& page, const SharedValue<Rights>& rights) {
  const HistorySettings& settings = page.settings;
  JsonTree tables = JsonTree::array();
  for (const auto& [table, since] : settings.tables) {
    if (!settings.all_since && check_may_read(rights, table)) tables.push_back(table);
  }
  const std::optional<HistoryGap> gap = find_gap(page, "", 0);
  const JsonTree body{{"tables", std::move(tables)},
                      {"all_tables", settings.all_since.has_value()},
                      {"keep_seconds", settings.keep_seconds},
                      {"keep_bytes", settings.keep_bytes},
                      {"stored_bytes", page.stored_bytes},
                      {"oldest_index", gap ? gap->oldest.value_or(page.through) : 0},
                      {"index", page.through}};
  return {.index = page.through, .body = to_text(body)};
}

}  // namespace

HandlerResult get_history(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) co_return fail(known);
  if (auto supported = check_history_engine(served.access.dialect); !supported)
    co_return fail(supported);
  const ReadOptions options{.deadline = deadline_after(served.limits.core.default_timeout),
                            .context = request.context};
  const Result<HistoryPage> page = co_await read_history(served.access, {}, options);
  if (!page) co_return fail(page);
  co_return settings_response(*page, request.context.rights);
}

HandlerResult put_history(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) co_return fail(known);
  const Result<HistoryChange> change = decode_settings_change(served.limits.json, request.body);
  if (!change) co_return fail(change);
  if (auto supported = check_history_engine(served.access.dialect); !supported)
    co_return fail(supported);
  ReadOptions options{.deadline = deadline_after(served.limits.core.default_timeout),
                      .context = request.context};
  const Result<HistoryPage> before = co_await read_history(served.access, {}, options);
  if (!before) co_return fail(before);
  Transaction command =
      command_transaction(SettingsCommand{with_change(before->settings, *change)});
  command.statements.push_back(command_statement(NoteCommand{.key = kStampsNote, .value = "yes"}));
  const Result<WriteReceipt> receipt =
      co_await write_transaction(served.access.database, std::move(command),
                                 {.deadline = options.deadline, .context = request.context});
  if (!receipt) co_return fail(receipt);
  options.min_index = receipt->index;
  Result<HistoryPage> after = co_await read_history(served.access, {}, options);
  if (after) co_return settings_response(*after, {});
  after.error().outcome = Outcome::applied;
  co_return fail(after);
}

}  // namespace quorate
