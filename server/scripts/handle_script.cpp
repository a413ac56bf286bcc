// POST /v1/scripts
#include <ranges>
#include <utility>

#include "base/util/random_number.hpp"
#include "base/util/unix_time.hpp"
#include "common/dumps/dump_survey.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/query/query_json.hpp"
#include "server/api/served_database.hpp"
#include "server/api/transactions/transaction_json.hpp"
#include "server/json/request_fields.hpp"
#include "server/scripts/long_script.hpp"
#include "server/scripts/script_handlers.hpp"

namespace quorate {
namespace {

// As many as a dump of 16 MiB usually has.
constexpr std::size_t kMaxStatements = 200'000;

Result<ScriptOptions> decode_options(const HttpRequest& request, const CoreLimits& limits) {
  const Result<void> known =
      check_query_parameters(request, {"mode", "timeout_ms", "dry_run", "progress", "integers"});
  if (!known) return fail(known);
  Result<JsonValue> body = query_parameters_as_json(request.query, JsonLimits{});
  if (!body) return fail(body);
  ScriptOptions options{.timeout = limits.default_timeout};
  const JsonPointer root;
  std::optional<Error> error;
  for (JsonMember& member : *body->as<JsonValue::Object>()) {
    const JsonPointer place = root.at(member.name);
    if (member.name == "mode") {
      store(expect_mode(place, member.value), options.mode, error);
    } else if (member.name == "timeout_ms") {
      store(expect_timeout(place, member.value, limits), options.timeout, error);
    } else if (member.name != "integers") {
      bool& flag = member.name == "progress" ? options.reports_progress : options.is_dry_run;
      store(expect_flag(place, member.value), flag, error);
    }
    if (error) return fail(std::move(*error));
  }
  return options;
}

}  // namespace

HandlerResult post_script(const ServedDatabase& served, const HttpRequest& request) {
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) co_return fail(integers);
  const Result<ScriptOptions> options = decode_options(request, served.limits.core);
  if (!options) co_return fail(options);
  if (auto mode = check_mode(served.access.cluster, {.mode = options->mode}); !mode)
    co_return fail(mode);
  Result<ScriptText> text = ScriptText::open(request);
  if (!text) co_return fail(text);
  std::string start;
  // Its start is held in memory, too.
  SharedSlots::Slot slot;
  if (request.upload != nullptr) {
    slot = served.process.ingests.take(client_name(request), served.limits.http.ingests);
    if (!slot) co_return fail(too_many_scripts());
  }
  while (!text->is_over() && start.size() <= served.limits.http.body_bytes) {
    const Result<void> more = co_await text->read(start);
    if (!more) co_return fail(more);
  }
  if (start.empty())
    co_return fail(ErrorCode::malformed_request, "The script has no statement to run.");
  const bool may_fit = text->is_over() && !options->reports_progress;
  const DumpPlan plan = may_fit ? DumpSurvey(served.access.dialect).finish(start) : DumpPlan{};
  ScriptReader reader(served.access.dialect, ScriptReader::Results::wanted, plan);
  if (auto whole = may_fit ? reader.finish(start) : Result<void>(); !whole) co_return fail(whole);
  ScriptPart script = reader.take();
  if (!may_fit || script.statements.size() > kMaxStatements) {
    script = {};
    slot = {};
    co_return co_await load_script(served, request, *options, std::move(start), *text);
  }

  Transaction transaction{.statements = std::move(script.statements),
                          .checks_references_at_end = reader.checks_references_at_end(),
                          .keeps_orphans = plan.keeps_orphans,
                          .is_dump = plan.dump_bytes != 0,
                          .mode = options->mode};
  if (options->is_dry_run) {
    transaction.statements.back().repetition =
        Repetition{.clock_ms = unix_ms(), .seed = random_number()};
  } else if (auto key = take_idempotency_key(request, served.limits.core, transaction); !key) {
    co_return fail(key);
  }

  Result<WriteReceipt> receipt = co_await write_transaction(
      served.access.database, std::move(transaction),
      {.deadline = deadline_after(options->timeout), .context = request.context});
  if (!receipt) {
    script.name_line(receipt.error());
    plan.explain(receipt.error());
    co_return fail(receipt);
  }
  std::vector<StatementResult>& results = receipt->result.statements;
  for (const std::size_t place : script.own | std::views::reverse) {
    if (place < results.size()) results.erase(results.begin() + static_cast<std::ptrdiff_t>(place));
  }
  HttpResponse response{.index = receipt->index};
  append_receipt(response.body, *receipt, *integers);
  response.memory = std::move(receipt->result.memory);
  co_return response;
}

}  // namespace quorate
