// A feed as Server-Sent Events.
#pragma once

#include <memory>

#include "server/changes/feed_reader.hpp"

namespace quorate {

class FeedStream : public CountedBody {
 public:
  FeedStream(const Services& services, const HttpRequest& request, FeedStart start,
             EventFormat format, std::unique_ptr<Subscription> subscription);

 private:
  boost::asio::awaitable<Progress> produce(std::string& out) override;
  bool is_progress_due();
  Progress end_with(const HttpResponse& problem, std::string& out, bool is_within_event);

  FeedReader reader_;
  bool has_begun_ = false;
  // The client has been told that the stream has caught up.
  bool is_current_ = false;
  // There was nothing more at the last look.
  bool must_wait_ = false;
  Deadline progress_at_;
};

}  // namespace quorate
