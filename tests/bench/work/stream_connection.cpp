#include "tests/bench/work/stream_connection.hpp"

#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <limits>
#include <utility>

namespace quorate::bench {

boost::asio::awaitable<Response> StreamConnection::exchange(std::string_view request) {
  using boost::asio::experimental::awaitable_operators::operator&&;
  const auto [sent, status] =
      co_await (boost::asio::async_write(socket(), boost::asio::buffer(request),
                                         boost::asio::use_awaitable) &&
                read_response());
  co_return Response{status, body_};
}

boost::asio::awaitable<int> StreamConnection::read_response() {
  namespace http = boost::beast::http;
  boost::beast::flat_buffer buffer;
  buffer.reserve(64UL * 1024);
  http::response_parser<http::string_body> parser;
  parser.body_limit(std::numeric_limits<std::uint32_t>::max());
  co_await http::async_read(socket(), buffer, parser, boost::asio::use_awaitable);
  if (!parser.keep_alive()) close();
  body_ = std::move(parser.get().body());
  co_return static_cast<int>(parser.get().result_int());
}

}  // namespace quorate::bench
