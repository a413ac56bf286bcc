// POST /v1/scripts
#include <algorithm>
#include <ranges>
#include <utility>

#include "core/sql/sql_words.hpp"
#include "core/util/random_number.hpp"
#include "core/util/unix_time.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/query/query_json.hpp"
#include "server/api/services.hpp"
#include "server/api/transactions/transaction_handlers.hpp"
#include "server/api/transactions/transaction_json.hpp"
#include "server/json/request_fields.hpp"
#include "server/json/utf8.hpp"

namespace quorate {
namespace {

// As many as a dump of 16 MiB usually has.
constexpr std::size_t kMaxStatements = 200'000;

struct Script {
  Transaction transaction;
  // The line on which each statement begins, from 1.
  std::vector<std::size_t> lines;
  // The places of statements that are not the script's, and so have no result.
  std::vector<std::size_t> added;
  // Whether foreign keys act after the last statement.
  bool has_references = true;
};

struct ScriptOptions {
  std::optional<ConsistencyMode> mode = {};
  std::chrono::milliseconds timeout;
  // The changes are undone.
  bool is_dry_run = false;
};

Result<ScriptOptions> decode_options(const HttpRequest& request, const CoreLimits& limits) {
  const Result<void> known =
      check_query_parameters(request, {"mode", "timeout_ms", "dry_run", "integers"});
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
    } else {
      const auto* const text = member.value.as<std::string>();
      options.is_dry_run = text != nullptr && *text == "true";
      if (!options.is_dry_run && (text == nullptr || *text != "false"))
        error = malformed(place, "must be true or false.").error();
    }
    if (error) return fail(std::move(*error));
  }
  return options;
}

// Tools write scripts for a connection of their own, on which they begin and end transactions.
bool begins_or_ends(const SqlScan& scan) {
  const std::vector<std::string>& words = scan.words;
  const bool ends_at_once = words.size() == 1 || words[1] == "TRANSACTION" ||
                            words[1] == "IMMEDIATE" || words[1] == "DEFERRED" ||
                            words[1] == "EXCLUSIVE";
  return ends_at_once &&
         (words[0] == "BEGIN" || words[0] == "START" || words[0] == "COMMIT" || words[0] == "END");
}

// Returns the value that the statement gives to PRAGMA foreign_keys, if it does.
std::optional<bool> wanted_references(const SqlScan& scan, SqlDialect dialect) {
  const std::vector<std::string>& words = scan.words;
  if (words.size() < 3 || words[0] != "PRAGMA") return std::nullopt;
  const bool is_on = std::ranges::none_of(words, is_off);
  if (words[1] == "FOREIGN_KEYS") return is_on;
  if (words[1] == "DEFER_FOREIGN_KEYS" && dialect == SqlDialect::postgres) return !is_on;
  return std::nullopt;
}

Result<void> add_statement(Script& script, std::string_view sql, std::size_t line) {
  std::vector<Statement>& statements = script.transaction.statements;
  if (statements.size() >= kMaxStatements) {
    return fail(ErrorCode::limit_exceeded,
                "The script has more than " + std::to_string(kMaxStatements) +
                    " statements. Split it, or insert many rows with each.");
  }
  script.lines.push_back(line);
  statements.push_back({.sql = std::string(sql), .allow_no_rows = true});
  return {};
}

// Switches foreign keys on or off for the next statement, unless they are so already.
void switch_references(Script& script, bool is_on, std::size_t line) {
  if (std::exchange(script.has_references, is_on) == is_on) return;
  if (script.lines.empty()) {
    script.transaction.checks_references_at_end = true;
    return;
  }
  script.added.push_back(script.lines.size());
  script.lines.push_back(line);
  script.transaction.statements.push_back(
      {.sql = is_on ? "PRAGMA foreign_keys = ON" : "PRAGMA foreign_keys = OFF"});
}

Result<Script> read_script(std::string_view text, SqlDialect dialect) {
  if (!is_utf8(text)) return fail(ErrorCode::malformed_request, "The script is not UTF-8.");
  if (text.contains('\0'))
    return fail(ErrorCode::malformed_request, "The script contains a zero byte.");
  if (text.empty())
    return fail(ErrorCode::malformed_request, "The script has no statement to run.");
  Script script;
  std::size_t line = 1;
  bool wants_references = true;
  bool needs_company = true;
  while (true) {
    const SqlScan scan = scan_sql(text, dialect);
    if (!scan.has_statement) break;
    const std::string_view statement = text.substr(0, scan.end);
    if (const std::optional<bool> wanted = wanted_references(scan, dialect)) {
      wants_references = *wanted;
      // It cannot switch them within a transaction.
      if (dialect == SqlDialect::postgres) {
        script.transaction.checks_references_at_end |= !*wanted;
        wants_references = true;
      }
    } else if (!begins_or_ends(scan)) {
      const std::string_view blank = statement.substr(0, scan.begin);
      const std::size_t first = line + static_cast<std::size_t>(std::ranges::count(blank, '\n'));
      needs_company = script.lines.empty() && (scan.verb == "SAVEPOINT" ||
                                               (scan.verb == "PRAGMA" && scan.words.size() > 2));
      switch_references(script, wants_references, first);
      if (auto added = add_statement(script, statement.substr(scan.begin), first); !added)
        return fail(added);
    }
    line += static_cast<std::size_t>(std::ranges::count(statement, '\n'));
    text.remove_prefix(scan.end);
  }
  // A transaction has a statement, and more than one if it sets something for its duration.
  if (needs_company) {
    script.added.push_back(script.lines.size());
    script.lines.push_back(line);
    script.transaction.statements.push_back({.sql = "SELECT 1"});
  }
  return script;
}

}  // namespace

HandlerResult post_script(const Services& services, const HttpRequest& request) {
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) co_return fail(integers);
  const Result<ScriptOptions> options = decode_options(request, services.limits);
  if (!options) co_return fail(options);
  Result<Script> script = read_script(request.body, services.dialect);
  if (!script) co_return fail(script);
  Transaction& transaction = script->transaction;
  transaction.mode = options->mode;
  if (auto mode = check_mode(services, transaction); !mode) co_return fail(mode);
  if (options->is_dry_run) {
    transaction.statements.back().repetition =
        Repetition{.clock_ms = unix_ms(), .seed = random_number()};
  } else if (auto key = take_idempotency_key(request, services.limits, transaction); !key) {
    co_return fail(key);
  }

  Result<WriteReceipt> receipt = co_await write_transaction(
      services, std::move(transaction),
      {.deadline = deadline_after(options->timeout), .context = request.context});
  if (!receipt) {
    Error& error = receipt.error();
    if (error.statement)
      error.message =
          "Line " + std::to_string(script->lines[*error.statement]) + ": " + error.message;
    co_return fail(receipt);
  }
  std::vector<StatementResult>& results = receipt->result.statements;
  for (const std::size_t place : script->added | std::views::reverse) {
    if (place < results.size()) results.erase(results.begin() + static_cast<std::ptrdiff_t>(place));
  }
  HttpResponse response{.index = receipt->index};
  append_receipt(response.body, *receipt, *integers);
  response.memory = std::move(receipt->result.memory);
  co_return response;
}

}  // namespace quorate
