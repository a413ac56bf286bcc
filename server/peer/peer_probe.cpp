#include "server/peer/peer_probe.hpp"

#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "config/setting_values.hpp"
#include "server/peer/peer_handshake.hpp"
#include "server/peer/peer_stream.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kProbeTime{1};
constexpr std::size_t kProbeReadBytes = 4UL * 1024;

// Throws if there is no connection.
boost::asio::awaitable<bool> is_refused_as_duplicate(const std::string& address,
                                                     const PeerOptions& options) {
  using boost::asio::use_awaitable;
  const auto place = parse_listen_address(address);
  if (!place) co_return false;
  const auto executor = co_await boost::asio::this_coro::executor;
  boost::asio::ip::tcp::resolver resolver(executor);
  const auto found =
      co_await resolver.async_resolve(place->host, std::to_string(place->port), use_awaitable);
  PeerStream stream{PeerStream::Socket(executor)};
  co_await boost::asio::async_connect(stream.socket(), found, use_awaitable);
  if (const std::string failure = co_await stream.connect(options.tls.get()); !failure.empty())
    co_return false;
  if (co_await stream.write(peer_request(options.self, address))) co_return false;
  std::string input;
  std::array<char, kProbeReadBytes> part{};
  while (true) {
    const auto [code, size] = co_await stream.read_some(boost::asio::buffer(part));
    input.append(part.data(), size);
    if (const auto answer = parse_peer_answer(input, code.failed()))
      co_return !*answer && answer->error().code == kDuplicateNodeId;
  }
}

}  // namespace

bool is_twin_at(const std::string& address, const PeerOptions& options) {
  bool is_twin = false;
  boost::asio::io_context io;
  boost::asio::co_spawn(
      io, is_refused_as_duplicate(address, options),
      [&is_twin](const std::exception_ptr&, bool is_refused) { is_twin = is_refused; });
  io.run_for(kProbeTime);
  return is_twin;
}

}  // namespace quorate
