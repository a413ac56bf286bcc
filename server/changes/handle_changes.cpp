// GET /v1/changes
#include <array>
#include <utility>

#include "server/api/services.hpp"
#include "server/changes/change_handlers.hpp"
#include "server/changes/feed_page.hpp"
#include "server/changes/feed_stream.hpp"
#include "server/history/history_access.hpp"
#include "server/http/accepted_media.hpp"
#include "server/http/problem.hpp"

namespace quorate {

HandlerResult get_changes(const Services& services, const HttpRequest& request) {
  constexpr std::array<std::string_view, 2> kOffered{"application/json", kEventStreamType};
  const std::optional<std::size_t> media = choose_media(request.headers.joined("Accept"), kOffered);
  if (!media) {
    co_return problem_response(HttpProblem::not_acceptable,
                               "There is application/json and text/event-stream.",
                               request.context.id);
  }
  const bool is_stream = kOffered.at(*media) == kEventStreamType;
  Result<FeedRequest> feed = decode_feed_request(request, services.limits, is_stream);
  if (!feed) co_return fail(feed);
  if (auto supported = check_history_engine(services); !supported) co_return fail(supported);
  const std::string cluster_id = services.database.known_cluster_id();
  if (cluster_id.empty())
    co_return fail(ErrorCode::node_unavailable, "No node is running here yet. Retry shortly.");
  feed->format.mark = mark_of_cluster(cluster_id);
  OrProblem<FeedStart> start = co_await start_feed(services, request, *feed);
  if (!start) co_return std::move(start.error());
  const std::uint64_t index = start->index;
  std::unique_ptr<Subscription> subscription;
  if (is_stream || (feed->wait.count() != 0 && !feed->wants_rows)) {
    auto opened =
        co_await Subscription::open(services, request, std::exchange(start->interest, {}), index);
    if (!opened) co_return fail(opened);
    subscription = std::move(*opened);
  }
  HttpResponse response;
  if (is_stream) {
    auto body = std::make_unique<FeedStream>(services, request, std::move(*start), feed->format,
                                             std::move(subscription));
    response = event_stream_response(std::move(body), index);
  } else {
    auto page = std::make_unique<FeedPage>(services, request, std::move(*start), *feed,
                                           std::move(subscription));
    response = co_await FeedPage::respond(std::move(page));
  }
  response.headers.emplace_back("Vary", "Accept");
  co_return response;
}

}  // namespace quorate
