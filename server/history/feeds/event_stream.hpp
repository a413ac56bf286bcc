// What the bodies of subscribers share, and the framing of Server-Sent Events
// (https://html.spec.whatwg.org/multipage/server-sent-events.html). Runs on the connection's
// strand.
#pragma once

#include "server/history/feed_position.hpp"
#include "server/history/feeds/feed_services.hpp"
#include "server/history/feeds/subscription.hpp"
#include "server/http/subscriber_body.hpp"

namespace quorate {

inline constexpr std::string_view kEventStreamType = "text/event-stream";
// A longer response is sent in chunks.
inline constexpr std::size_t kWholeBodyBytes = 64UL * 1024;

// A body whose chunks count in the subscribers' memory until they are sent.
class CountedBody : public SubscriberBody {
 public:
  // `feeds` and the request must outlive it. The subscription may be null.
  CountedBody(const FeedServices& feeds, const HttpRequest& request,
              std::unique_ptr<Subscription> subscription);

  // Makes it the response's stream, or its whole body if it is complete and short.
  static void attach(std::unique_ptr<CountedBody> body, bool is_complete, HttpResponse& response);

  // What has yet to be sent. It may be filled before the response begins.
  OutgoingText& text() { return text_; }
  const OutgoingText& text() const { return text_; }
  boost::asio::awaitable<Progress> next(std::string& out) final;
  const Error& failure() const final { return failure_; }
  void abandon() final;
  bool is_memory_short() const final;

 protected:
  // Like next(), but appends to text(), which is empty. It is called again if it appends nothing.
  virtual boost::asio::awaitable<Progress> produce() = 0;

  const FeedServices& feeds() const { return feeds_; }
  const HttpRequest& request() const { return request_; }
  Subscription* subscription() const { return subscription_.get(); }
  ChangeHub& hub() const;
  std::size_t sent_bytes() const { return sent_bytes_; }
  void count_text() { unsent_.set(text_.own.capacity()); }
  // Ends the body so that the client cannot take it for complete.
  Progress cut(const HttpResponse& problem);

 private:
  void take_chunk(std::string& out);

  const FeedServices& feeds_;
  const HttpRequest& request_;
  const std::unique_ptr<Subscription> subscription_;
  OutgoingText text_;
  SubscriberMemory::Charge unsent_;
  // How the body continues after the text.
  Progress then_ = Progress::more;
  std::size_t sent_bytes_ = 0;
  Deadline taken_at_;
  // How much of the text has been sent, and had been when other connections last got to run.
  std::size_t sent_of_text_ = 0;
  std::size_t paced_at_ = 0;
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
