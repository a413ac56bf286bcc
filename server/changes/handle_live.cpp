// GET and POST /v1/live
#include <algorithm>
#include <array>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/services.hpp"
#include "server/changes/change_handlers.hpp"
#include "server/changes/feed_start.hpp"
#include "server/changes/live_stream.hpp"
#include "server/history/history_access.hpp"
#include "server/http/accepted_media.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

Result<LiveDefinition> decode_live(const Services& services, const HttpRequest& request,
                                   JsonValue& body) {
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) return fail(integers);
  Result<QueryRequest> query = decode_query(body, services.limits);
  if (!query) return fail(query);
  if (!query->node.empty()) {
    const std::vector<NodeStatus> nodes = services.database.known_status().nodes;
    if (std::ranges::find(nodes, query->node, &NodeStatus::id) == nodes.end()) {
      return fail(ErrorCode::not_found, "This cluster has no node \"" + query->node +
                                            "\". GET /v1/cluster lists its nodes.");
    }
  }
  return LiveDefinition{
      .request = std::move(*query), .integers = *integers, .rights = request.context.rights};
}

HandlerResult answer_live(const Services& services, const HttpRequest& request,
                          Result<JsonValue> body) {
  if (!body) co_return fail(body);
  Result<LiveDefinition> definition = decode_live(services, request, *body);
  if (!definition) co_return fail(definition);
  if (auto supported = check_history_engine(services); !supported) co_return fail(supported);
  const std::string accept = request.headers.joined("Accept");
  // This is what `curl --json` sends with a body.
  const bool is_curl = request.method == HttpMethod::post && accept == "application/json";
  if (!is_curl && !choose_media(accept, std::array{kEventStreamType})) {
    co_return problem_response(HttpProblem::not_acceptable, "There is only text/event-stream.",
                               request.context.id);
  }
  const Result<HistoryPage> head =
      co_await read_latest_head(services, request, definition->request.min_index);
  if (!head) co_return fail(head);
  auto subscription = co_await Subscription::open(services, request, {}, head->through);
  if (!subscription) co_return fail(subscription);
  auto stream = std::make_unique<LiveStream>(services, request, std::move(*subscription));
  const Result<void> joined = co_await stream->join(std::move(*definition), head->through);
  if (!joined) co_return fail(joined);
  co_return event_stream_response(std::move(stream), head->through);
}

}  // namespace

HandlerResult get_live(const Services& services, const HttpRequest& request) {
  const Result<void> known =
      check_query_parameters(request, {"sql", "params", "consistency", "min_index", "max_rows",
                                       "timeout_ms", "shape", "node", "integers"});
  if (!known) co_return fail(known);
  Result<JsonValue> body = query_parameters_as_json(request.query, services.json_limits);
  co_return co_await answer_live(services, request, std::move(body));
}

HandlerResult post_live(const Services& services, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"integers"}); !known) co_return fail(known);
  Result<JsonValue> body = co_await read_body(request.body, services.json_limits);
  co_return co_await answer_live(services, request, std::move(body));
}

}  // namespace quorate
