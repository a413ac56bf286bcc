// POST /v2/pipeline, /v3/pipeline, /v3/cursor, /v1/execute, /v1/batch
#include <limits>

#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/libsql/libsql_cursor.hpp"
#include "server/libsql/libsql_handlers.hpp"
#include "server/libsql/libsql_response.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// Clients of /v1/execute look for the "message" of a failed statement.
HttpResponse refuse(const Error& error) {
  HttpResponse response{.status = 400};
  append_libsql_error(response.body, error);
  return response;
}

// Answers one request of a pipeline.
class PipelineRun {
 public:
  explicit PipelineRun(LibsqlCall& call) : call_(call), store_(call.session.state().stored) {}

  awaitable<void> answer(JsonValue& request) {
    const std::string type = libsql_type_of(request);
    std::string& text = out_.text;
    if (!text.empty()) text += ',';
    const std::size_t begin = text.size();
    text += R"({"type":"ok","response":{"type":)";
    append_json_string(text, type);
    const Result<void> done = co_await run(type, request);
    KeyedRequest& keyed = call_.session.keyed();
    if (!done) keyed.note(done.error());
    keyed.go_to_next_request();
    if (done) {
      text += "}}";
      co_return;
    }
    text.resize(begin);
    text += R"({"type":"error","error":)";
    append_libsql_error(text, done.error());
    text += '}';
  }

  LibsqlOutput& out() { return out_; }
  bool is_closed() const { return is_closed_; }

 private:
  awaitable<Result<void>> run(std::string_view type, JsonValue& request) {
    if (type == "store_sql") co_return store_.store(request, call_.served.limits.core);
    if (type == "close_sql") co_return store_.close(request);
    if (type == "close") {
      is_closed_ = true;
      co_return Result<void>();
    }
    Result<LibsqlRequest> decoded =
        decode_libsql_request(type, request, call_.session.state().stored, call_.served.access);
    if (!decoded) co_return fail(decoded);
    co_return co_await answer_libsql_request(call_, std::move(*decoded), out_);
  }

  LibsqlCall& call_;
  SqlStore store_;
  LibsqlOutput out_;
  bool is_closed_ = false;
};

// Returns whether they are the last.
awaitable<bool> append_cursor_lines(LibsqlCursor& cursor, std::string& out) {
  co_await cursor.fetch(out, std::numeric_limits<std::size_t>::max(), '\n');
  if (cursor.is_done()) out += "{\"type\":\"replication_index\",\"replication_index\":null}\n";
  co_return cursor.is_done();
}

// It is never cut: a query that fails midway ends with a `step_error`.
class CursorBody final : public BodyStream {
 public:
  CursorBody(std::string begin, LibsqlCursor cursor)
      : begin_(std::move(begin)), cursor_(std::move(cursor)) {}

  awaitable<Progress> next(std::string& out) override {
    if (!begin_.empty()) {
      out += std::exchange(begin_, {});
      co_return Progress::more;
    }
    co_return co_await append_cursor_lines(cursor_, out) ? Progress::end : Progress::more;
  }
  const Error& failure() const override { return no_failure_; }

 private:
  std::string begin_;
  LibsqlCursor cursor_;
  const Error no_failure_;
};

// JavaScript sends 1e19 with all its digits.
awaitable<Result<JsonValue>> read_exactly(const JsonLimits& json_limits,
                                          const HttpRequest& request) {
  JsonLimits limits = json_limits;
  limits.keeps_digits = true;
  co_return co_await read_body(request.body, limits);
}

Result<void> resume(StreamSession& session, JsonValue& body) {
  if (auto valid = session.use_key(); !valid) return valid;
  JsonValue* const baton = find_member(body, "baton");
  if (baton == nullptr) return {};
  if (const auto* text = baton->as<std::string>()) return session.resume(*text);
  return fail(ErrorCode::malformed_request, "The \"baton\" must be a string.");
}

// These fail the whole pipeline, so they are looked for before anything runs.
Result<void> check_pipeline(JsonValue::Array& requests) {
  for (JsonValue& request : requests) {
    const std::string type = libsql_type_of(request);
    if (type == "close" && &request != &requests.back())
      return fail(ErrorCode::malformed_request, "\"close\" must be the last request.");
    JsonValue* const batch = type == "batch" ? find_member(request, "batch") : nullptr;
    if (batch == nullptr) continue;
    if (auto checked = check_libsql_conditions(*batch); !checked) return checked;
  }
  return {};
}

// In version 1, the body is a single request without a "type".
HandlerResult answer_alone(const ServedDatabase& served, const HttpRequest& request,
                           std::string_view type) {
  Result<JsonValue> body = co_await read_exactly(served.limits.json, request);
  if (!body) co_return fail(body);
  Result<LibsqlRequest> decoded = decode_libsql_request(type, *body, {}, served.access);
  if (!decoded) co_return fail(decoded);
  LibsqlCall call(served, request);
  if (auto valid = call.session.use_key(); !valid) co_return fail(valid);
  LibsqlOutput out;
  const Result<void> done = co_await answer_libsql_request(call, std::move(*decoded), out);
  if (!done) call.session.keyed().note(done.error());
  if (const auto& error = call.session.keyed().interruption()) co_return fail(*error);
  if (!done && type == "execute") co_return refuse(done.error());
  if (!done) co_return fail(done);
  // It was the comma before the first member.
  out.text.front() = '{';
  out.text += '}';
  co_return HttpResponse{
      .index = call.index(), .body = std::move(out.text), .memory = std::move(out.memory)};
}

}  // namespace

HandlerResult get_libsql(const ServedDatabase&, const HttpRequest&) {
  co_return HttpResponse{.body = "{}"};
}

HandlerResult post_libsql_pipeline(const ServedDatabase& served, const HttpRequest& request) {
  Result<JsonValue> body = co_await read_exactly(served.limits.json, request);
  if (!body) co_return fail(body);
  LibsqlCall call(served, request);
  if (auto resumed = resume(call.session, *body); !resumed) co_return fail(resumed);
  auto* const requests = find_member<JsonValue::Array>(*body, "requests");
  if (requests == nullptr)
    co_return fail(ErrorCode::malformed_request, "There are no \"requests\".");
  if (auto checked = check_pipeline(*requests); !checked) co_return fail(checked);
  PipelineRun run(call);
  for (JsonValue& each : *requests) {
    co_await run.answer(each);
    if (const auto& error = call.session.keyed().interruption()) co_return fail(*error);
  }
  HttpResponse response{.index = call.index(), .body = "{\"baton\":"};
  if (run.is_closed()) {
    call.session.end();
    response.body += "null";
  } else {
    const Result<std::string> baton = call.session.baton();
    if (!baton) co_return fail(baton);
    append_json_string(response.body, *baton);
  }
  response.body.append(",\"base_url\":null,\"results\":[").append(run.out().text).append("]}");
  response.memory = std::move(run.out().memory);
  co_return response;
}

HandlerResult post_libsql_cursor(const ServedDatabase& served, const HttpRequest& request) {
  Result<JsonValue> body = co_await read_exactly(served.limits.json, request);
  if (!body) co_return fail(body);
  LibsqlCall call(served, request);
  if (auto resumed = resume(call.session, *body); !resumed) co_return fail(resumed);
  Result<LibsqlRequest> batch =
      decode_libsql_request("batch", *body, call.session.state().stored, served.access);
  if (!batch) co_return fail(batch);
  LibsqlCursor cursor(
      co_await run_libsql_batch(call, std::move(batch->steps), LongResults::streamed),
      IntegerStyle::number, infinity_style_of(request));
  if (const auto& error = call.session.keyed().interruption()) co_return fail(*error);
  const Result<std::string> baton = call.session.baton();
  if (!baton) co_return fail(baton);

  std::string begin = "{\"baton\":";
  append_json_string(begin, *baton);
  begin += ",\"base_url\":null}\n";
  const bool is_whole = co_await append_cursor_lines(cursor, begin);
  HttpResponse response{.content_type = "application/x-ndjson", .index = call.index()};
  if (is_whole)
    response.body = std::move(begin);
  else
    response.stream = std::make_unique<CursorBody>(std::move(begin), std::move(cursor));
  co_return response;
}

HandlerResult post_libsql_execute(const ServedDatabase& served, const HttpRequest& request) {
  return answer_alone(served, request, "execute");
}

HandlerResult post_libsql_batch(const ServedDatabase& served, const HttpRequest& request) {
  return answer_alone(served, request, "batch");
}

}  // namespace quorate
