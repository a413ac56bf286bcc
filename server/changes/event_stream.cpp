#include "server/changes/event_stream.hpp"

#include <utility>

#include "server/api/router.hpp"
#include "server/api/services.hpp"
#include "server/changes/change_hub.hpp"
#include "server/http/problem.hpp"

namespace quorate {

std::unexpected<HttpResponse> problem_of(const Error& error, const HttpRequest& request) {
  return std::unexpected(problem_response(error, request.context.id));
}

boost::asio::awaitable<OrProblem<SharedValue<Rights>>> current_rights(const Services& services,
                                                                      const HttpRequest& request) {
  Authenticator& authenticator = services.authenticator;
  const Permission needed = request.route->needs;
  std::optional<Authenticator::Found> identity = authenticator.identify_at_once(request, needed);
  if (!identity) identity = co_await authenticator.identify(request, needed);
  if (!*identity) co_return std::unexpected(std::move(identity->error()));
  co_return (*identity)->rights;
}

CountedBody::CountedBody(const Services& services, const HttpRequest& request,
                         std::unique_ptr<Subscription> subscription)
    : services_(services),
      request_(request),
      subscription_(std::move(subscription)),
      unsent_(services.changes->sending()) {}

boost::asio::awaitable<BodyStream::Progress> CountedBody::next(std::string& out) {
  unsent_.set(0);
  Progress progress = Progress::more;
  while (progress == Progress::more && out.empty()) {
    if (is_abandoned_ || has_client_left(request_)) co_return Progress::cut;
    progress = co_await produce(out);
  }
  unsent_.set(out.capacity());
  co_return progress;
}

void CountedBody::abandon() {
  is_abandoned_ = true;
  if (subscription_) WakeSignal::wake(subscription_->signal());
}

// Clients that do not read lose their connections before the others have to wait for memory.
bool CountedBody::is_memory_short() const {
  const SubscriberMemory& memory = services_.changes->sending();
  return memory.used() > memory.limit() / 2 || services_.changes->live().is_memory_short();
}

BodyStream::Progress CountedBody::cut(const HttpResponse& problem) {
  failure_ = {.code = ErrorCode::node_unavailable, .message = problem.problem->detail};
  return Progress::cut;
}

HttpResponse event_stream_response(std::unique_ptr<CountedBody> body, std::uint64_t index) {
  return {.content_type = kEventStreamType,
          .headers = {{"Cache-Control", "no-store, no-transform"}, {"X-Accel-Buffering", "no"}},
          .index = index,
          .stream = std::move(body)};
}

void append_progress_event(std::string& out, const FeedPosition& position,
                           const std::string& mark) {
  const std::string text = to_string(position) + mark;
  out.append(R"(data: {"type":"progress","index":)").append(std::to_string(position.index()));
  out.append(R"(,"position":")").append(text).append("\"}\nid: ").append(text).append("\n\n");
}

void append_error_event(std::string& out, const HttpResponse& problem) {
  // The first member of a problem is its own type.
  out.append(R"(data: {"type":"error")")
      .append(problem.body, problem.body.find(','))
      .append("\n\n");
}

}  // namespace quorate
