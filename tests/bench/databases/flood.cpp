#include "tests/bench/databases/flood.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include "tests/bench/http.hpp"

namespace quorate::bench {

Flood::Flood(std::uint16_t port, const std::string& database, const FloodKind& kind)
    : port_(port),
      request_(PreparedRequest("POST", "/db/" + database + kind.route, kind.body).bytes()) {
  if (kind.is_streamed)
    request_.insert(request_.find("\r\n"), "\r\nAccept: application/x-ndjson\r\nConnection: close");
  for (std::size_t i = 0; i < kind.connections; ++i)
    boost::asio::co_spawn(io_, repeat(kind.is_streamed), boost::asio::detached);
  thread_ = std::jthread([this] { io_.run(); });
}

void Flood::count(int status) {
  if (status == 200) ++served_;
  if (status == 400 || status == 404 || status == 409 || status == 413) is_mistaken_ = true;
}

boost::asio::awaitable<void> Flood::repeat(bool is_streamed) {
  HttpConnection connection(io_.get_executor(), port_);
  while (true) {
    try {
      if (is_streamed) co_await read_stream();
      if (!connection.is_open()) co_await connection.connect();
      const Response response = co_await connection.exchange(request_);
      count(response.status);
    } catch (const std::exception&) {
      connection.close();
    }
  }
}

// Throws at the end of the stream.
boost::asio::awaitable<void> Flood::read_stream() {
  namespace asio = boost::asio;
  constexpr std::string_view kStatusLine = "HTTP/1.1 200";
  asio::ip::tcp::socket socket(io_);
  const asio::ip::tcp::endpoint server(asio::ip::address_v4::loopback(), port_);
  co_await socket.async_connect(server, asio::use_awaitable);
  co_await asio::async_write(socket, asio::buffer(request_), asio::use_awaitable);
  std::string bytes(64UL * 1024, '\0');
  co_await asio::async_read(socket, asio::buffer(bytes, kStatusLine.size()), asio::use_awaitable);
  count(std::stoi(bytes.substr(kStatusLine.find(' '))));
  while (true) co_await socket.async_read_some(asio::buffer(bytes), asio::use_awaitable);
}

}  // namespace quorate::bench
