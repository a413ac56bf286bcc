// A page of a feed as JSON, which may wait for its first event.
#pragma once

#include <memory>
#include <string>

#include "server/changes/feed_reader.hpp"
#include "server/changes/feed_request.hpp"

namespace quorate {

class FeedPage : public CountedBody {
 public:
  // It waits only with a subscription.
  FeedPage(const Services& services, const HttpRequest& request, FeedStart start,
           const FeedRequest& feed, std::unique_ptr<Subscription> subscription);

  // Returns the page once it is complete or, if it is large, as a stream. Errors before its first
  // event have their own status. After a later one, the page ends, and the next request gets it.
  static boost::asio::awaitable<HttpResponse> respond(std::unique_ptr<FeedPage> page);

 private:
  boost::asio::awaitable<Progress> produce(std::string& out) override;
  boost::asio::awaitable<OrProblem<bool>> fill();
  boost::asio::awaitable<OrProblem<bool>> step();
  bool has_events();

  FeedReader reader_;
  const bool has_only_rows_;
  const Deadline wait_until_;
  // A page of a selective filter ends then, with the position that it has reached.
  const Deadline search_until_;
  // What has not been sent, and how much has.
  std::string text_ = R"({"events":[)";
  SubscriberMemory::Charge charge_;
  std::size_t sent_bytes_ = 0;
};

}  // namespace quorate
