// A subscriber to GET /v1/changes as Server-Sent Events, with blocking calls. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::bench {

class EventFeed {
 public:
  // Connects and sends the request. `query` follows the question mark. Throws if that fails.
  EventFeed(std::uint16_t port, std::string_view query);
  ~EventFeed();
  EventFeed(const EventFeed&) = delete;
  EventFeed& operator=(const EventFeed&) = delete;

  // Reads until the text has arrived, and drops everything up to its end. The text must be within
  // one chunk. Throws if the server refuses the feed, ends it, or is silent for 30 seconds.
  void wait_for(std::string_view text);
  // Reads what has arrived. Returns false if the feed has ended.
  bool is_open();

 private:
  int socket_;
  std::string unread_;
};

}  // namespace quorate::bench
