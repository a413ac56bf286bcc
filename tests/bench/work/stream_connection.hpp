// A connection that reads a chunked response while it is still sending the request. One thread.
#pragma once

#include <string>

#include "tests/bench/http.hpp"

namespace quorate::bench {

class StreamConnection : public HttpConnection {
 public:
  using HttpConnection::HttpConnection;

  boost::asio::awaitable<Response> exchange(std::string_view request) override;

 private:
  boost::asio::awaitable<int> read_response();

  std::string body_;
};

}  // namespace quorate::bench
