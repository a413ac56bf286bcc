#include "server/libsql/libsql_response.hpp"

#include <algorithm>
#include <utility>

#include "server/libsql/libsql_control.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

void append_steps(std::string& out, const LibsqlStream::StepAnswers& answers) {
  const auto append_all = [&](std::string_view name, auto append) {
    out.append("\"").append(name).append("\":[");
    for (std::size_t i = 0; i < answers.size(); ++i) {
      if (i != 0) out += ',';
      append(answers[i]);
    }
    out += ']';
  };
  out += '{';
  append_all("step_results", [&out](const auto& answer) {
    answer && *answer ? append_libsql_answer(out, **answer) : void(out += "null");
  });
  out += ',';
  append_all("step_errors", [&out](const auto& answer) {
    answer && !*answer ? append_libsql_error(out, answer->error()) : void(out += "null");
  });
  out += '}';
}

// Runs a SELECT with nulls, and no row is asked for.
awaitable<Result<void>> append_description(LibsqlStream& stream, std::string sql,
                                           std::string& out) {
  const SqlScan scan = scan_sql(sql);
  if (!scan.has_statement) co_return fail(ErrorCode::sql_error, "There is no SQL statement.");
  out += "{\"params\":[";
  std::vector<std::string> named;
  Statement statement{.sql = std::move(sql)};
  for (const std::string& placeholder : scan.placeholders) {
    const bool has_name = placeholder != "?";
    if (has_name && std::ranges::find(named, placeholder) != named.end()) continue;
    if (has_name) named.push_back(placeholder);
    if (out.back() == '}') out += ',';
    out += "{\"name\":";
    has_name ? append_json_string(out, placeholder) : void(out += "null");
    out += '}';
    const bool is_numbered = placeholder.size() > 1 && placeholder.front() == '?';
    if (has_name && !is_numbered)
      statement.parameters.named.emplace_back(placeholder.substr(1), Null{});
    else
      statement.parameters.positional.emplace_back(Null{});
  }
  const bool is_explain = scan.verb == "EXPLAIN";
  const Result<LibsqlAnswer> columns = co_await stream.describe(std::move(statement));
  if (!columns) co_return fail(columns);
  out += "],";
  append_libsql_columns(out, *columns);
  out.append(",\"is_explain\":").append(is_explain ? "true" : "false");
  out.append(",\"is_readonly\":").append(is_query(scan) ? "true" : "false").append("}");
  co_return Result<void>();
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
  if (request.kind == Kind::sequence) co_return co_await call.stream.run_script(request.sql);
  if (request.kind == Kind::get_autocommit) {
    out.text.append(",\"is_autocommit\":").append(call.stream.is_autocommit() ? "true" : "false");
    co_return Result<void>();
  }
  const bool may_write = !only_queries(request.steps, call.services.dialect);
  out.text += ",\"result\":";
  if (request.kind == Kind::describe) {
    const Result<void> described =
        co_await append_description(call.stream, std::move(request.sql), out.text);
    if (!described) co_return described;
  } else if (request.kind == Kind::batch) {
    append_steps(out.text, co_await call.stream.run_steps(std::move(request.steps)));
  } else {
    LibsqlStatement& statement = request.steps.front().statement;
    Result<LibsqlAnswer> answer = co_await call.stream.run(std::move(statement.statement));
    if (!answer) co_return fail(answer);
    if (!statement.wants_rows) answer->rows.clear();
    append_libsql_answer(out.text, *answer);
  }
  Result<void> held = out.hold();
  if (held || !may_write) co_return held;
  // The client must not take this for a refusal, and write again.
  co_return fail(ErrorCode::overloaded,
                 "The request has run, but other results take up the memory for its response.",
                 Outcome::unknown);
}

}  // namespace quorate
