// POST /v2/pipeline, /v3/pipeline, /v3/cursor, /v1/execute, /v1/batch
#include <algorithm>

#include "server/api/handler_tools.hpp"
#include "server/libsql/libsql_handlers.hpp"
#include "server/libsql/libsql_stream.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// Clients of /v1/execute look for the "message" of a failed statement.
HttpResponse refuse(const Error& error) {
  HttpResponse response{.status = 400};
  append_libsql_error(response.body, error);
  return response;
}

// The response counts for as long as it is being sent.
Result<void> hold(const std::string& text, MemoryShare& memory) {
  if (memory.grow_to(text.capacity())) return {};
  return fail(ErrorCode::overloaded,
              "Other results take up the memory that there is for them. Retry after 1 s.");
}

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
awaitable<Result<std::string>> describe(LibsqlStream& stream, std::string sql) {
  const SqlScan scan = scan_sql(sql);
  if (!scan.has_statement) co_return fail(ErrorCode::sql_error, "There is no SQL statement.");
  std::string out = "{\"params\":[";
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
  const bool writes =
      !is_explain && scan.verb != "SELECT" && scan.verb != "VALUES" && scan.verb != "PRAGMA";
  out += "],";
  append_libsql_columns(out, *columns);
  out.append(",\"is_explain\":").append(is_explain ? "true" : "false");
  out.append(",\"is_readonly\":").append(writes ? "false" : "true").append("}");
  co_return out;
}

// Answers one request of a pipeline.
class PipelineRun {
 public:
  PipelineRun(const Services& services, LibsqlStream& stream)
      : services_(services), stream_(stream) {}

  awaitable<void> answer(JsonValue& request) {
    const std::string* const named = find_member<std::string>(request, "type");
    const std::string type = named == nullptr ? "" : *named;
    const std::size_t begin = out_.size();
    out_ += R"({"type":"ok","response":{"type":)";
    append_json_string(out_, type);
    Result<void> done = co_await run(type, request);
    if (done) done = hold(out_, memory_);
    if (done) {
      out_ += "}}";
      co_return;
    }
    out_.resize(begin);
    out_ += R"({"type":"error","error":)";
    append_libsql_error(out_, done.error());
    out_ += '}';
  }

  std::string& out() { return out_; }
  bool is_closed() const { return is_closed_; }
  MemoryShare take_memory() { return std::move(memory_); }

 private:
  awaitable<Result<void>> run(std::string_view type, JsonValue& request) {
    const CoreLimits& limits = services_.limits;
    StoredSql& stored = stream_.stored_sql();
    if (is_closed_) co_return fail(ErrorCode::malformed_request, "The stream is closed.");
    if (type == "execute") {
      const Result<JsonValue*> given = need_member(request, "stmt");
      if (!given) co_return fail(given);
      Result<LibsqlStatement> statement = decode_libsql_statement(**given, stored, limits);
      if (!statement) co_return fail(statement);
      Result<LibsqlAnswer> answer = co_await stream_.run(std::move(statement->statement));
      if (!answer) co_return fail(answer);
      if (!statement->wants_rows) answer->rows.clear();
      out_ += ",\"result\":";
      append_libsql_answer(out_, *answer);
    } else if (type == "batch") {
      const Result<JsonValue*> given = need_member(request, "batch");
      if (!given) co_return fail(given);
      Result<std::vector<LibsqlStep>> steps = decode_libsql_steps(**given, stored, limits);
      if (!steps) co_return fail(steps);
      out_ += ",\"result\":";
      append_steps(out_, co_await stream_.run_steps(std::move(*steps)));
    } else if (type == "sequence" || type == "describe") {
      Result<std::string> sql = decode_libsql_sql(request, stored, limits);
      if (!sql) co_return fail(sql);
      if (type == "sequence") co_return co_await stream_.run_script(*sql);
      const Result<std::string> described = co_await describe(stream_, std::move(*sql));
      if (!described) co_return fail(described);
      out_.append(",\"result\":").append(*described);
    } else if (type == "store_sql" || type == "close_sql") {
      const auto* const id = find_member<std::int64_t>(request, "sql_id");
      if (id == nullptr) co_return fail(ErrorCode::malformed_request, "There is no \"sql_id\".");
      const std::int64_t number = *id;
      stored.erase(number);
      if (type == "close_sql") co_return Result<void>();
      Result<std::string> sql = decode_libsql_sql(request, {}, limits);
      if (!sql) co_return fail(sql);
      stored.emplace(number, std::move(*sql));
    } else if (type == "get_autocommit") {
      out_.append(",\"is_autocommit\":").append(stream_.is_autocommit() ? "true" : "false");
    } else if (type == "close") {
      is_closed_ = true;
    } else {
      co_return fail(ErrorCode::malformed_request,
                     "There is no request of the type \"" + std::string(type) + "\".");
    }
    co_return Result<void>();
  }

  const Services& services_;
  LibsqlStream& stream_;
  std::string out_;
  bool is_closed_ = false;
  MemoryShare memory_;
};

// JavaScript sends 1e19 with all its digits.
awaitable<Result<JsonValue>> read_exactly(const Services& services, const HttpRequest& request) {
  JsonLimits limits = services.json_limits;
  limits.keeps_digits = true;
  co_return co_await read_body(request.body, limits);
}

Result<void> resume(LibsqlStream& stream, JsonValue& body) {
  JsonValue* const baton = find_member(body, "baton");
  if (baton == nullptr) return {};
  if (const auto* text = baton->as<std::string>()) return stream.resume(*text);
  return fail(ErrorCode::malformed_request, "The \"baton\" must be a string.");
}

}  // namespace

HandlerResult get_libsql(const Services&, const HttpRequest&) {
  co_return HttpResponse{.body = "{}"};
}

HandlerResult post_libsql_pipeline(const Services& services, const HttpRequest& request) {
  Result<JsonValue> body = co_await read_exactly(services, request);
  if (!body) co_return fail(body);
  LibsqlStream stream(services, request, deadline_after(services.limits.default_timeout));
  if (auto resumed = resume(stream, *body); !resumed) co_return fail(resumed);
  auto* const requests = find_member<JsonValue::Array>(*body, "requests");
  if (requests == nullptr)
    co_return fail(ErrorCode::malformed_request, "There are no \"requests\".");
  PipelineRun run(services, stream);
  for (JsonValue& each : *requests) {
    if (!run.out().empty()) run.out() += ',';
    co_await run.answer(each);
  }
  HttpResponse response{.index = stream.index(), .body = "{\"baton\":"};
  if (run.is_closed()) {
    response.body += "null";
  } else {
    const Result<std::string> baton = stream.baton();
    if (!baton) co_return fail(baton);
    append_json_string(response.body, *baton);
  }
  response.body.append(",\"base_url\":null,\"results\":[").append(run.out()).append("]}");
  response.memory = run.take_memory();
  co_return response;
}

HandlerResult post_libsql_cursor(const Services& services, const HttpRequest& request) {
  Result<JsonValue> body = co_await read_exactly(services, request);
  if (!body) co_return fail(body);
  LibsqlStream stream(services, request, deadline_after(services.limits.default_timeout));
  if (auto resumed = resume(stream, *body); !resumed) co_return fail(resumed);
  const Result<JsonValue*> given = need_member(*body, "batch");
  if (!given) co_return fail(given);
  auto steps = decode_libsql_steps(**given, stream.stored_sql(), services.limits);
  if (!steps) co_return fail(steps);
  const LibsqlStream::StepAnswers answers = co_await stream.run_steps(std::move(*steps));
  const Result<std::string> baton = stream.baton();
  if (!baton) co_return fail(baton);

  HttpResponse response{
      .content_type = "application/x-ndjson", .index = stream.index(), .body = "{\"baton\":"};
  std::string& out = response.body;
  append_json_string(out, *baton);
  out += ",\"base_url\":null}\n";
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i]) continue;
    const std::string step = ",\"step\":" + std::to_string(i);
    if (!*answers[i]) {
      out.append(R"({"type":"step_error")").append(step).append(",\"error\":");
      append_libsql_error(out, answers[i]->error());
      out += "}\n";
      continue;
    }
    const LibsqlAnswer& answer = **answers[i];
    out.append(R"({"type":"step_begin")").append(step).append(",");
    append_libsql_columns(out, answer);
    out += "}\n";
    for (const Row& row : answer.rows) {
      out += R"({"type":"row","row":)";
      append_libsql_row(out, row);
      out += "}\n";
    }
    out += R"({"type":"step_end","affected_row_count":)";
    append_json_integer(out, answer.rows_affected);
    out += ",\"last_insert_rowid\":";
    answer.last_insert_id == 0 ? void(out += "null")
                               : append_json_integer(out, answer.last_insert_id);
    out += "}\n";
    if (auto held = hold(out, response.memory); !held) co_return fail(held);
  }
  out += "{\"type\":\"replication_index\",\"replication_index\":null}\n";
  co_return response;
}

HandlerResult post_libsql_execute(const Services& services, const HttpRequest& request) {
  Result<JsonValue> body = co_await read_exactly(services, request);
  if (!body) co_return fail(body);
  LibsqlStream stream(services, request, deadline_after(services.limits.default_timeout));
  const Result<JsonValue*> given = need_member(*body, "stmt");
  if (!given) co_return fail(given);
  Result<LibsqlStatement> statement = decode_libsql_statement(**given, {}, services.limits);
  if (!statement) co_return fail(statement);
  Result<LibsqlAnswer> answer = co_await stream.run(std::move(statement->statement));
  if (!answer) co_return refuse(answer.error());
  HttpResponse response{.index = stream.index(), .body = "{\"result\":"};
  append_libsql_answer(response.body, *answer);
  response.body += '}';
  response.memory = std::move(answer->memory);
  co_return response;
}

HandlerResult post_libsql_batch(const Services& services, const HttpRequest& request) {
  Result<JsonValue> body = co_await read_exactly(services, request);
  if (!body) co_return fail(body);
  LibsqlStream stream(services, request, deadline_after(services.limits.default_timeout));
  const Result<JsonValue*> given = need_member(*body, "batch");
  if (!given) co_return fail(given);
  Result<std::vector<LibsqlStep>> steps = decode_libsql_steps(**given, {}, services.limits);
  if (!steps) co_return fail(steps);
  HttpResponse response{.body = "{\"result\":"};
  append_steps(response.body, co_await stream.run_steps(std::move(*steps)));
  response.index = stream.index();
  response.body += '}';
  if (auto held = hold(response.body, response.memory); !held) co_return fail(held);
  co_return response;
}

}  // namespace quorate
