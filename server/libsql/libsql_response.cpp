#include "server/libsql/libsql_response.hpp"

#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"
#include "server/libsql/libsql_batch.hpp"
#include "server/libsql/libsql_control.hpp"
#include "server/libsql/libsql_parameters.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

void append_steps(std::string& out, const StepAnswers& answers, InfinityStyle infinity) {
  const auto append_all = [&](std::string_view name, auto append) {
    out.append("\"").append(name).append("\":[");
    for (std::size_t i = 0; i < answers.size(); ++i) {
      if (i != 0) out += ',';
      append(answers[i]);
    }
    out += ']';
  };
  out += '{';
  append_all("step_results", [&out, infinity](const auto& answer) {
    answer && *answer ? append_libsql_answer(out, **answer, infinity) : void(out += "null");
  });
  out += ',';
  append_all("step_errors", [&out](const auto& answer) {
    answer && !*answer ? append_libsql_error(out, answer->error()) : void(out += "null");
  });
  out += '}';
}

// Runs a SELECT with nulls, and no row is asked for.
awaitable<Result<void>> append_description(LibsqlCall& call, std::string sql, std::string& out) {
  const DatabaseAccess& access = call.served.access;
  const SqlScan scan = scan_sql(sql, access.dialect);
  if (!scan.has_statement)
    co_return fail(ErrorCode::sql_error, ErrorReason::no_statement, "There is no SQL statement.");
  const auto names = parameter_names(sql, access.dialect, access.limits);
  if (!names) co_return fail(names);
  out += "{\"params\":[";
  for (const std::string& name : *names) {
    out += &name == names->data() ? "{\"name\":" : ",{\"name\":";
    name.empty() ? void(out += "null") : append_json_string(out, name);
    out += '}';
  }
  Statement statement{.sql = std::move(sql)};
  statement.parameters.positional.resize(names->size());
  if (auto bound = bind_names_by_position(statement, access.dialect, access.limits); !bound)
    co_return bound;
  const bool is_explain = scan.verb == "EXPLAIN";
  const Result<LibsqlAnswer> columns = co_await call.stream.describe(std::move(statement));
  if (!columns) co_return fail(columns);
  out += "],";
  append_libsql_columns(out, *columns);
  out.append(",\"is_explain\":").append(is_explain ? "true" : "false");
  out.append(",\"is_readonly\":").append(is_query(scan) ? "true" : "false").append("}");
  co_return Result<void>();
}

// A transaction whose outcome is unknown has that error at each of its steps. @libsql/client awaits
// only the first one, and the others would end its process as unhandled rejections.
Result<void> check_outcome_known(const StepAnswers& answers) {
  const auto is_unknown = [](const auto& answer) {
    return answer && !*answer && answer->error().outcome == Outcome::unknown;
  };
  if (std::ranges::count_if(answers, is_unknown) < 2) return {};
  return fail(**std::ranges::find_if(answers, is_unknown));
}

bool only_queries(const std::vector<LibsqlStep>& steps, SqlDialect dialect) {
  return std::ranges::all_of(steps, [dialect](const LibsqlStep& step) {
    return is_query(scan_sql(step.statement.statement.sql, dialect));
  });
}

}  // namespace

Result<void> LibsqlOutput::hold() {
  if (memory.grow_to(text.capacity())) return {};
  return fail(ErrorCode::overloaded,
              "Other results take up the memory that there is for them. Retry after 1 s.");
}

awaitable<Result<void>> answer_libsql_request(LibsqlCall& call, LibsqlRequest request,
                                              LibsqlOutput& out) {
  using Kind = LibsqlRequest::Kind;
  if (request.kind == Kind::sequence) co_return co_await call.steps.run_script(request.sql);
  if (request.kind == Kind::get_autocommit) {
    out.text.append(",\"is_autocommit\":").append(call.stream.is_autocommit() ? "true" : "false");
    co_return Result<void>();
  }
  const bool may_write = !only_queries(request.steps, call.served.access.dialect);
  const InfinityStyle infinity = infinity_style_of(call.request);
  out.text += ",\"result\":";
  if (request.kind == Kind::describe) {
    const Result<void> described =
        co_await append_description(call, std::move(request.sql), out.text);
    if (!described) co_return described;
  } else if (request.kind == Kind::batch) {
    const BatchResults results =
        co_await run_libsql_batch(call, std::move(request.steps), LongResults::refused);
    if (auto known = check_outcome_known(results.answers); !known) co_return known;
    append_steps(out.text, results.answers, infinity);
  } else {
    const Result<LibsqlAnswer> answer =
        co_await run_libsql_statement(call, std::move(request.steps.front().statement));
    if (!answer) co_return fail(answer);
    append_libsql_answer(out.text, *answer, infinity);
  }
  Result<void> held = out.hold();
  if (held || !may_write) co_return held;
  // The client must not take this for a refusal, and write again.
  co_return fail(ErrorCode::overloaded,
                 "The request has run, but other results take up the memory for its response.",
                 Outcome::unknown);
}

}  // namespace quorate
