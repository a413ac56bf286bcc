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
boost::asio::awaitable<bool> connect_to(const std::string& address, PeerStream& stream) {
  using boost::asio::use_awaitable;
  const auto place = parse_listen_address(address);
  if (!place) co_return false;
  boost::asio::ip::tcp::resolver resolver(stream.socket().get_executor());
  const auto found =
      co_await resolver.async_resolve(place->host, std::to_string(place->port), use_awaitable);
  co_await boost::asio::async_connect(stream.socket(), found, use_awaitable);
  co_return true;
}

boost::asio::awaitable<bool> accepts_connection(const std::string& address) {
  const auto executor = co_await boost::asio::this_coro::executor;
  PeerStream stream{PeerStream::Socket(executor)};
  co_return co_await connect_to(address, stream);
}

boost::asio::awaitable<bool> is_refused_as_duplicate(const std::string& address,
                                                     const PeerOptions& options) {
  const auto executor = co_await boost::asio::this_coro::executor;
  PeerStream stream{PeerStream::Socket(executor)};
  if (const bool is_connected = co_await connect_to(address, stream); !is_connected)
    co_return false;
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

// Returns false if the probe throws or takes too long.
bool run_probe(boost::asio::awaitable<bool> probe) {
  bool answer = false;
  boost::asio::io_context io;
  boost::asio::co_spawn(io, std::move(probe),
                        [&answer](const std::exception_ptr&, bool given) { answer = given; });
  io.run_for(kProbeTime);
  return answer;
}

}  // namespace

bool is_twin_at(const std::string& address, const PeerOptions& options) {
  return run_probe(is_refused_as_duplicate(address, options));
}

bool is_listening_at(const std::string& address) {
  return run_probe(accepts_connection(address));
}

}  // namespace quorate
