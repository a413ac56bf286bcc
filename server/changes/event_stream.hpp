// What the bodies of subscribers share, and the framing of Server-Sent Events
// (https://html.spec.whatwg.org/multipage/server-sent-events.html). Runs on the connection's
// strand.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "server/changes/subscriber_memory.hpp"
#include "server/changes/subscription.hpp"
#include "server/history/feed_position.hpp"
#include "server/http/http_message.hpp"
#include "server/http/subscriber_body.hpp"

namespace quorate {

struct Services;

inline constexpr std::string_view kEventStreamType = "text/event-stream";

// The problem may be one that no Error stands for, such as a position that has expired.
template <typename T>
using OrProblem = std::expected<T, HttpResponse>;
std::unexpected<HttpResponse> problem_of(const Error& error, const HttpRequest& request);

// Finds out again who has sent the request. Returns their rights as they are now.
boost::asio::awaitable<OrProblem<SharedValue<Rights>>> current_rights(const Services& services,
                                                                      const HttpRequest& request);

// A body whose chunks count in the subscribers' memory until they are sent.
class CountedBody : public SubscriberBody {
 public:
  // The services and the request must outlive it. The subscription may be null.
  CountedBody(const Services& services, const HttpRequest& request,
              std::unique_ptr<Subscription> subscription);

  boost::asio::awaitable<Progress> next(std::string& out) final;
  const Error& failure() const final { return failure_; }
  void abandon() final;
  bool is_memory_short() const final;

 protected:
  // Like next(). It may append nothing, and is then called again.
  virtual boost::asio::awaitable<Progress> produce(std::string& out) = 0;

  const Services& services() const { return services_; }
  const HttpRequest& request() const { return request_; }
  Subscription* subscription() const { return subscription_.get(); }
  // Ends the body so that the client cannot take it for complete.
  Progress cut(const HttpResponse& problem);

 private:
  const Services& services_;
  const HttpRequest& request_;
  const std::unique_ptr<Subscription> subscription_;
  SubscriberMemory::Charge unsent_;
  bool is_abandoned_ = false;
  Error failure_;
};

// A stream of events with the headers that keep proxies from storing or buffering it.
HttpResponse event_stream_response(std::unique_ptr<CountedBody> body, std::uint64_t index);

// Tells an EventSource to reconnect after a second. It is not an event.
inline constexpr std::string_view kEventStreamStart = "retry: 1000\n\n";
void append_progress_event(std::string& out, const FeedPosition& position,
                           const std::string& mark = {});
void append_error_event(std::string& out, const HttpResponse& problem);

}  // namespace quorate
