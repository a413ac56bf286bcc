#include "server/changes/subscription.hpp"

#include <boost/asio/this_coro.hpp>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/services.hpp"
#include "server/changes/change_hub.hpp"

namespace quorate {

boost::asio::awaitable<Result<std::unique_ptr<Subscription>>> Subscription::open(
    const Services& services, const HttpRequest& request, Interest interest, std::uint64_t index) {
  const boost::asio::any_io_executor strand = co_await boost::asio::this_coro::executor;
  ChangeHub& hub = *services.changes;
  if (const Result<void> healthy = hub.check_health(); !healthy) co_return fail(healthy);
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
  hub_.recent().remove(watch_);
}

News Subscription::look(HistoryPlace from) {
  return hub_.recent().look(watch_, from);
}

bool has_client_left(const HttpRequest& request) {
  return request.context.is_abandoned && *request.context.is_abandoned;
}

}  // namespace quorate
