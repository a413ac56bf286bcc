// POST /v1/query and GET /v1/query
#include <algorithm>
#include <array>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <limits>
#include <optional>

#include "server/api/handler_tools.hpp"
#include "server/api/query/query_handlers.hpp"
#include "server/api/query/query_json.hpp"
#include "server/api/query/result_body.hpp"
#include "server/api/served_database.hpp"
#include "server/http/accepted_media.hpp"
#include "server/http/await_result.hpp"
#include "server/http/problem.hpp"
#include "server/json/json_reader.hpp"

namespace quorate {

namespace {

// A large response is written in steps of at most this many rows and about this many bytes. Other
// connections run in between.
constexpr std::size_t kRowsPerTurn = 2'000;
constexpr std::size_t kResultBytesPerTurn = 256UL * 1024;
// Enough for everything but the rows, if there are only a few columns.
constexpr std::size_t kHeadBytes = 512;

std::size_t rows_per_turn(const QueryResult& result) {
  const std::size_t row_bytes =
      result.written_bytes / std::max<std::size_t>(result.rows.size(), 1) + 1;
  return std::clamp<std::size_t>(kResultBytesPerTurn / row_bytes, 1, kRowsPerTurn);
}

// Reserves memory for the column names, which are repeated in each row if rows are objects.
Result<void> make_room_for_names(const CoreLimits& limits, QueryResult& result) {
  std::size_t bytes = 0;
  for (const std::string& column : result.columns) bytes += column.size() + 3;
  bytes *= result.rows.size();
  if (bytes > limits.result_bytes) {
    return fail(ErrorCode::result_too_large,
                "The names of the columns, repeated in each row, have more than " +
                    std::to_string(limits.result_bytes) + " bytes. Ask for \"shape\": \"arrays\".");
  }
  result.written_bytes += bytes;
  if (result.memory.grow_by(bytes)) return {};
  return fail(ErrorCode::overloaded,
              "Other results take up the memory that there is for them. Retry after 1 s.");
}

Result<void> check_shape(const QueryRequest& request, const std::vector<std::string>& columns) {
  if (request.shape == RowShape::arrays) return {};
  const std::string* column = find_repeated_column(columns);
  if (column == nullptr) return {};
  return fail(ErrorCode::malformed_request, "The result has more than one column named \"" +
                                                *column +
                                                "\", which does not fit into objects. Name them "
                                                "with AS, or ask for \"shape\": \"arrays\".");
}

// Appends a result to a response in steps.
class ResultWriter {
 public:
  // The arguments must outlive it.
  ResultWriter(std::string& text, RowShape shape, const QueryResult& result, IntegerStyle integers)
      : text_(text), result_(result), integers_(integers), turn_(rows_per_turn(result)) {
    if (shape == RowShape::objects) objects_.emplace(result.columns);
    append_result_head(text_, result);
  }

  // Returns false once everything is written.
  bool write_some() {
    const std::vector<Row>& rows = result_.rows;
    const std::size_t end = std::min(written_ + turn_, rows.size());
    if (objects_) {
      objects_->append(text_, rows, written_, end, integers_);
    } else {
      append_rows_as_arrays(text_, rows, written_, end, integers_);
    }
    written_ = end;
    if (written_ != rows.size()) return true;
    append_result_tail(text_, result_);
    return false;
  }

 private:
  std::string& text_;
  const QueryResult& result_;
  const IntegerStyle integers_;
  const std::size_t turn_;
  std::optional<ObjectRowWriter> objects_;
  std::size_t written_ = 0;
};

Result<void> check_node(const Cluster& cluster, const std::string& node) {
  if (node.empty()) return {};
  const std::vector<NodeStatus> nodes = cluster.known_status().nodes;
  if (std::ranges::find(nodes, node, &NodeStatus::id) != nodes.end()) return {};
  return fail(ErrorCode::not_found,
              "This cluster has no node \"" + node + "\". GET /v1/cluster lists its nodes.");
}

// Formats that a result can be sent in, in order of preference.
enum class Media : std::size_t { json, ndjson, csv };
constexpr std::array<std::string_view, 3> kMedia{"application/json", "application/x-ndjson",
                                                 "text/csv"};

Result<bool> escapes_formulas(const HttpRequest& request) {
  const auto given = std::ranges::find(request.query, "formulas", &QueryParameter::name);
  if (given == request.query.end() || given->value == "keep") return false;
  if (given->value == "escape") return true;
  return fail(ErrorCode::malformed_request, "The query parameter formulas must be keep or escape.");
}

ReadOptions read_options(QueryRequest& request, Deadline deadline, const RequestContext& context) {
  return {.consistency = request.consistency,
          .min_index = request.min_index,
          .deadline = deadline,
          .node = std::move(request.node),
          .context = context};
}

HandlerResult run_query(const DatabaseAccess& access, QueryRequest& request, IntegerStyle integers,
                        const RequestContext& context) {
  const Deadline deadline = deadline_after(request.timeout);
  ReadOptions options = read_options(request, deadline, context);
  Result<QueryResponse> answer =
      co_await query_database(access, std::move(request.query), std::move(options));
  if (!answer) co_return fail(answer);
  if (auto whole = check_complete(request, answer->result); !whole) co_return fail(whole);
  std::vector<QueryResult*> results{&answer->result};
  for (QueryResult& other : answer->result.others) results.push_back(&other);
  std::size_t bytes = 0;
  for (QueryResult* result : results) {
    Result<void> shape = check_shape(request, result->columns);
    if (shape && request.shape == RowShape::objects)
      shape = make_room_for_names(access.limits, *result);
    if (!shape) co_return fail(shape);
    bytes += result->written_bytes + kHeadBytes;
  }

  HttpResponse response{.index = answer->result.index};
  // Growing step by step would take up to three times as much memory.
  response.body.reserve(bytes);
  response.body += request.is_list ? R"({"results":[{)" : "{";
  for (const QueryResult* result : results) {
    if (result != results.front()) response.body += "},{";
    ResultWriter writer(response.body, request.shape, *result, integers);
    while (writer.write_some()) co_await boost::asio::post(boost::asio::use_awaitable);
  }
  if (request.is_list) response.body += "}]";
  append_answer_tail(response.body, *answer);
  response.memory = std::move(answer->result.memory);
  co_return response;
}

// Responds once the first chunk is available, so that errors before that point still get their own
// status.
HandlerResult stream_query(const DatabaseAccess& access, ServerProcess& process,
                           QueryRequest& request, IntegerStyle integers, Media media,
                           const HttpRequest& http) {
  const RequestContext& context = http.context;
  SharedSlots::Slot turn = process.streams.take(client_name(http), access.limits.streams);
  if (!turn)
    co_return fail(ErrorCode::overloaded, "Too many results are being streamed. Retry shortly.");
  const Deadline deadline = deadline_after(request.timeout);
  const QueryTimeout timeout(access.limits, deadline);
  request.query.is_abandoned = context.is_abandoned;
  ReadOptions options = read_options(request, deadline, context);
  Result<std::unique_ptr<QueryStream>> stream = co_await await_call(
      access.database, &Database::open_stream, std::move(request.query), std::move(options));
  if (!stream) co_return fail(timeout.explain(stream.error()));
  const ResultHead& head = (*stream)->head();
  const Result<void> shape =
      media == Media::csv ? Result<void>() : check_shape(request, head.columns);
  if (!shape) co_return fail(shape);
  Result<ResultChunk> first = co_await await_chunk(**stream);
  if (!first) co_return fail(timeout.explain(first.error()));

  auto format = media == Media::csv ? make_csv(*escapes_formulas(http))
                                    : make_ndjson(request.shape, head, integers);
  HttpResponse response{.content_type = format->content_type(), .index = head.index};
  response.headers.emplace_back("Trailer", kRowsTrailer);
  response.stream = std::make_unique<ResultBody>(std::move(*stream), std::move(*first),
                                                 std::move(format), context.id, std::move(turn));
  co_return response;
}

}  // namespace

HandlerResult answer_query(const ServedDatabase& served, const HttpRequest& request) {
  const bool has_body = request.method == HttpMethod::post;
  const Result<void> parameters =
      has_body ? check_query_parameters(request, {"integers", "formulas"})
               : check_query_parameters(
                     request, {"sql", "params", "bind", "consistency", "min_index", "max_rows",
                               "timeout_ms", "shape", "node", "integers", "formulas"});
  if (!parameters) co_return fail(parameters);
  Result<JsonValue> body = has_body ? co_await read_body(request.body, served.limits.json)
                                    : query_parameters_as_json(request.query, served.limits.json);
  if (!body) co_return fail(body);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) co_return fail(integers);
  if (const Result<bool> valid = escapes_formulas(request); !valid) co_return fail(valid);
  const std::optional<std::size_t> chosen = choose_media(request.headers.joined("Accept"), kMedia);
  if (!chosen) {
    const char* detail = "There is application/json, application/x-ndjson and text/csv (in UTF-8).";
    co_return problem_response(HttpProblem::not_acceptable, detail, request.context.id);
  }
  const auto media = static_cast<Media>(*chosen);
  // NDJSON says in its last line that it is complete.
  if (media == Media::csv && !request.http_1_1)
    co_return needs_http_1_1(request, "Streamed CSV needs HTTP/1.1.");
  CoreLimits limits = served.limits.core;
  if (media != Media::json) limits.result_rows = std::numeric_limits<std::int64_t>::max();
  Result<QueryRequest> query = decode_query(*body, limits);
  if (!query) co_return fail(query);
  if (!query->is_list && request.route->path == "/v1/queries")
    co_return fail(ErrorCode::malformed_request, "The body needs the field \"queries\".");
  if (query->is_list && media != Media::json)
    co_return fail(ErrorCode::malformed_request, "Only the result of a single query is streamed.");
  const Result<void> node = check_node(served.access.cluster, query->node);
  if (!node) co_return fail(node);
  Result<HttpResponse> answer =
      media == Media::json
          ? co_await run_query(served.access, *query, *integers, request.context)
          : co_await stream_query(served.access, served.process, *query, *integers, media, request);
  if (answer) answer->headers.emplace_back("Vary", "Accept");
  co_return answer;
}

}  // namespace quorate
