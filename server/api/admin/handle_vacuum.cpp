// POST and GET /v1/vacuum
#include <algorithm>

#include "base/json/json_tree.hpp"
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {
namespace {

constexpr std::chrono::hours kVacuumTime{6};

Result<Transaction> decode_vacuum(const JsonLimits& json_limits, const HttpRequest& request) {
  Result<JsonValue> body =
      read_json(request.body.empty() ? "{}" : std::string_view(request.body), json_limits);
  if (!body) return fail(body);
  const JsonPointer root;
  const Result<JsonValue::Object*> object = expect_object(root, *body);
  if (!object) return fail(object);
  Transaction transaction;
  for (JsonMember& member : **object) {
    if (member.name != "auto_vacuum") return unknown_field(root, member.name, "auto_vacuum");
    const Result<std::string> mode = expect_string(root.at(member.name), member.value);
    if (!mode) return fail(mode);
    if (*mode != "none" && *mode != "full" && *mode != "incremental")
      return malformed(root.at(member.name), R"(must be "none", "full" or "incremental".)");
    transaction.statements = {{.sql = "PRAGMA auto_vacuum = " + *mode}};
  }
  transaction.statements.push_back({.sql = "VACUUM"});
  return transaction;
}

Result<void> check_engine(SqlDialect dialect) {
  if (dialect == SqlDialect::sqlite) return {};
  return fail(ErrorCode::not_supported, "PostgreSQL vacuums its tables by itself.");
}

}  // namespace

HandlerResult post_vacuum(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) co_return fail(known);
  Result<Transaction> transaction = decode_vacuum(served.limits.json, request);
  if (!transaction) co_return fail(transaction);
  if (auto supported = check_engine(served.access.dialect); !supported) co_return fail(supported);
  const RequestSlot turn(served.vacuums, 1);
  if (!turn.is_acquired()) co_return fail(ErrorCode::overloaded, "VACUUM is already in progress.");
  served.activity.vacuum.all_steps = 0;
  const Result<WriteReceipt> receipt = co_await write_transaction(
      served.access.database, std::move(*transaction),
      {.deadline = deadline_after(kVacuumTime), .context = request.context});
  if (!receipt) co_return fail(receipt);
  co_return HttpResponse{.index = receipt->index,
                         .body = to_text(JsonTree{{"index", receipt->index}})};
}

HandlerResult get_vacuum(const ServedDatabase& served, const HttpRequest& request) {
  constexpr std::uint64_t kAll = 100;
  if (auto known = check_query_parameters(request, {}); !known) co_return fail(known);
  if (auto supported = check_engine(served.access.dialect); !supported) co_return fail(supported);
  JsonTree answer{{"running", served.vacuums != 0}};
  if (const std::uint64_t all = served.activity.vacuum.all_steps; served.vacuums != 0 && all != 0)
    answer["percent"] = std::min(kAll - 1, kAll * served.activity.vacuum.steps / all);
  co_return HttpResponse{.body = to_text(answer)};
}

}  // namespace quorate
