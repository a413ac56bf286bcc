#include "server/history/feeds/subscription.hpp"

#include <boost/asio/this_coro.hpp>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/router.hpp"
#include "server/history/feeds/change_hub.hpp"
#include "server/http/problem.hpp"

namespace quorate {

boost::asio::awaitable<Result<std::unique_ptr<Subscription>>> Subscription::open(
    ChangeHub& hub, const HttpRequest& request, Interest interest, std::uint64_t index) {
  const boost::asio::any_io_executor strand = co_await boost::asio::this_coro::executor;
  Result<SharedSlots::Slot> slot = hub.admit(client_name(request));
  if (!slot) co_return fail(slot);
  co_return std::make_unique<Subscription>(
      hub, std::move(*slot),
      Watch{.interest = std::move(interest), .signal = std::make_shared<WakeSignal>(strand)},
      index);
}

Subscription::Subscription(ChangeHub& hub, SharedSlots::Slot slot, Watch watch, std::uint64_t index)
    : hub_(hub), slot_(std::move(slot)), watch_(std::move(watch)) {
  hub_.add(watch_, index);
}

Subscription::~Subscription() {
  hub_.remove(watch_);
}

News Subscription::look(HistoryPlace from) {
  return hub_.recent().look(watch_, from);
}

bool has_client_left(const HttpRequest& request) {
  return request.context.is_abandoned && *request.context.is_abandoned;
}

std::unexpected<HttpResponse> problem_of(const Error& error, const HttpRequest& request) {
  return std::unexpected(problem_response(error, request.context.id));
}

boost::asio::awaitable<OrProblem<SharedValue<Rights>>> current_rights(Authenticator& authenticator,
                                                                      const HttpRequest& request) {
  const Permission needed = request.route->needs;
  std::optional<Authenticator::Found> identity = authenticator.identify_at_once(request, needed);
  if (!identity) identity = co_await authenticator.identify(request, needed);
  if (!*identity) co_return std::unexpected(std::move(identity->error()));
  co_return (*identity)->rights;
}

}  // namespace quorate
