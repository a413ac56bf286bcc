// One subscriber's part in the ChangeHub, which ends when this is destroyed. Runs on one strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <expected>
#include <memory>

#include "server/access/authenticator.hpp"
#include "server/access/shared_slots.hpp"
#include "server/history/feeds/outgoing_text.hpp"
#include "server/history/feeds/recent_changes.hpp"
#include "server/history/feeds/wake_signal.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

class ChangeHub;

class Subscription {
 public:
  // The subscriber has all entries up to `index`. The hub must outlive the subscription.
  // Errors: overloaded (too many subscribers), and those of ChangeHub::check_health().
  static boost::asio::awaitable<Result<std::unique_ptr<Subscription>>> open(
      ChangeHub& hub, const HttpRequest& request, Interest interest, std::uint64_t index);

  Subscription(ChangeHub& hub, SharedSlots::Slot slot, Watch watch, std::uint64_t index);
  ~Subscription();
  Subscription(const Subscription&) = delete;
  Subscription& operator=(const Subscription&) = delete;

  const Interest& interest() const { return watch_.interest; }
  News look(HistoryPlace from);
  // Ends when there may be news, when the accounts or the hub's health have changed, or when
  // somebody else uses signal().
  boost::asio::awaitable<void> wait(Deadline deadline) { return watch_.signal->wait(deadline); }
  const std::shared_ptr<WakeSignal>& signal() const { return watch_.signal; }

 private:
  ChangeHub& hub_;
  const SharedSlots::Slot slot_;
  Watch watch_;
};

// A long poll looks this often whether its client is still there.
inline constexpr std::chrono::seconds kPollLookEvery{1};
bool has_client_left(const HttpRequest& request);

// The problem may be one that no Error stands for, such as a position that has expired.
template <typename T>
using OrProblem = std::expected<T, HttpResponse>;
std::unexpected<HttpResponse> problem_of(const Error& error, const HttpRequest& request);

// Finds out again who has sent the request. Returns their rights as they are now.
boost::asio::awaitable<OrProblem<SharedValue<Rights>>> current_rights(Authenticator& authenticator,
                                                                      const HttpRequest& request);

}  // namespace quorate
