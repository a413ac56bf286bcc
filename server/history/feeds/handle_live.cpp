// GET and POST /v1/live
#include <algorithm>
#include <array>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/api/served_database.hpp"
#include "server/history/feeds/change_handlers.hpp"
#include "server/history/feeds/change_hub.hpp"
#include "server/history/feeds/feed_services.hpp"
#include "server/history/feeds/feed_start.hpp"
#include "server/http/accepted_media.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

// A live query as Server-Sent Events. A client that reads slowly skips results, but gets the last.
class LiveStream final : public CountedBody {
 public:
  using CountedBody::CountedBody;
  ~LiveStream() override {
    if (query_) hub().live().leave(query_, subscription()->signal());
  }

  // Subscribes to the query instead of any other, and sees to it that it has a result as of this
  // index or later. Errors: those of Database::query() and LiveQueries::offer().
  boost::asio::awaitable<Result<void>> join(LiveDefinition definition, std::uint64_t index) {
    LiveQueries& live = hub().live();
    if (query_) live.leave(std::exchange(query_, nullptr), subscription()->signal());
    query_ = live.join(hub().live_source(), std::move(definition), subscription()->signal());
    const LiveQueries::State state = live.state_of(*query_);
    if (state.result && *state.result && state.index >= index) co_return Result<void>();
    const LiveDefinition& shared = LiveQueries::definition_of(*query_);
    const Deadline began = std::chrono::steady_clock::now();
    ReadOptions options{.consistency = ReadConsistency::local,
                        .min_index = index,
                        .deadline = began + shared.request.timeout,
                        .node = shared.request.node,
                        .context = request().context};
    // Others may get this result, so it must be made with exactly these rights.
    options.context.rights = shared.rights;
    options.context.login = {};
    const Result<QueryResponse> response =
        co_await query_database(feeds().access, shared.request.query, std::move(options));
    if (!response) co_return fail(response);
    const auto took = std::chrono::steady_clock::now() - began;
    Result<void> offered;
    const auto offer = [&] { offered = live.offer(query_, *response, took); };
    co_await hub().lanes().run(WorkLanes::kMedium, offer);
    co_return offered;
  }

 private:
  // Returns the latest result that the client may see.
  boost::asio::awaitable<OrProblem<LiveQueries::State>> look() {
    while (true) {
      if (const Result<void> healthy = hub().check_health(); !healthy)
        co_return problem_of(healthy.error(), request());
      LiveQueries::State state = hub().live().state_of(*query_);
      OrProblem<SharedValue<Rights>> rights =
          co_await current_rights(feeds().process.authenticator, request());
      if (!rights) co_return std::unexpected(std::move(rights.error()));
      if (*rights == LiveQueries::definition_of(*query_).rights) {
        if (!state.result) co_return problem_of(state.result.error(), request());
        co_return state;
      }
      LiveDefinition definition = LiveQueries::definition_of(*query_);
      definition.rights = std::move(*rights);
      const Result<void> joined = co_await join(std::move(definition), state.index);
      if (!joined) co_return problem_of(joined.error(), request());
    }
  }

  boost::asio::awaitable<Progress> produce() override {
    if (digest_) co_await subscription()->wait(progress_at_);
    const OrProblem<LiveQueries::State> state = co_await look();
    if (!state) {
      append_error_event(text().own, state.error());
      co_return Progress::end;
    }
    if (const auto& result = *state->result; result->digest != digest_) {
      digest_ = result->digest;
      text().append(result);
    } else if (std::chrono::steady_clock::now() >= progress_at_) {
      append_progress_event(text().own, FeedPosition::after(state->index));
    }
    if (!text().empty()) progress_at_ = deadline_after(feeds().options.progress_every);
    co_return Progress::more;
  }

  std::shared_ptr<LiveQueries::Shared> query_;
  // Of the last result that the client has, or is being sent.
  std::optional<Digest> digest_;
  Deadline progress_at_;
};

Result<LiveDefinition> decode_live(const DatabaseAccess& access, const HttpRequest& request,
                                   JsonValue& body) {
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) return fail(integers);
  Result<QueryRequest> query = decode_query(body, access.limits);
  if (!query) return fail(query);
  if (!query->node.empty()) {
    const std::vector<NodeStatus> nodes = access.cluster.known_status().nodes;
    if (std::ranges::find(nodes, query->node, &NodeStatus::id) == nodes.end()) {
      return fail(ErrorCode::not_found, "This cluster has no node \"" + query->node +
                                            "\". GET /v1/cluster lists its nodes.");
    }
  }
  return LiveDefinition{
      .request = std::move(*query), .integers = *integers, .rights = request.context.rights};
}

HandlerResult answer_live(const ServedDatabase& served, const HttpRequest& request,
                          Result<JsonValue> body) {
  if (!body) co_return fail(body);
  Result<LiveDefinition> definition = decode_live(served.access, request, *body);
  if (!definition) co_return fail(definition);
  if (auto supported = check_history_engine(served.access.dialect); !supported)
    co_return fail(supported);
  const std::string accept = request.headers.joined("Accept");
  // This is what `curl --json` sends with a body.
  const bool is_curl = request.method == HttpMethod::post && accept == "application/json";
  if (!is_curl && !choose_media(accept, std::array{kEventStreamType})) {
    co_return problem_response(HttpProblem::not_acceptable, "There is only text/event-stream.",
                               request.context.id);
  }
  const Result<HistoryPage> head =
      co_await read_latest_head(served.access, request, definition->request.min_index);
  if (!head) co_return fail(head);
  auto subscription = co_await Subscription::open(served.feeds->hub, request, {}, head->through);
  if (!subscription) co_return fail(subscription);
  auto stream = std::make_unique<LiveStream>(*served.feeds, request, std::move(*subscription));
  const Result<void> joined = co_await stream->join(std::move(*definition), head->through);
  if (!joined) co_return fail(joined);
  stream->text().own = kEventStreamStart;
  co_return event_stream_response(std::move(stream), head->through);
}

}  // namespace

HandlerResult get_live(const ServedDatabase& served, const HttpRequest& request) {
  const Result<void> known =
      check_query_parameters(request, {"sql", "params", "consistency", "min_index", "max_rows",
                                       "timeout_ms", "shape", "node", "integers"});
  if (!known) co_return fail(known);
  Result<JsonValue> body = query_parameters_as_json(request.query, served.limits.json);
  co_return co_await answer_live(served, request, std::move(body));
}

HandlerResult post_live(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"integers"}); !known) co_return fail(known);
  Result<JsonValue> body = co_await read_body(request.body, served.limits.json);
  co_return co_await answer_live(served, request, std::move(body));
}

}  // namespace quorate
