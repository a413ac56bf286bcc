// A careless tenant: many connections that repeat one request, from construction to destruction.
#pragma once

#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <string>
#include <thread>

namespace quorate::bench {

struct FloodKind {
  std::string what;
  std::size_t connections = 0;
  std::string route;
  std::string body;
  // Asks for the result as a stream.
  bool is_streamed = false;
};

class Flood {
 public:
  Flood(std::uint16_t port, const std::string& database, const FloodKind& kind);
  ~Flood() { io_.stop(); }
  Flood(const Flood&) = delete;
  Flood& operator=(const Flood&) = delete;

  // Responses with the status 200.
  std::uint64_t served() const { return served_; }
  // Whether a request was refused as wrong, which is no load.
  bool is_mistaken() const { return is_mistaken_; }

 private:
  boost::asio::awaitable<void> repeat(bool is_streamed);
  boost::asio::awaitable<void> read_stream();
  void count(int status);

  const std::uint16_t port_;
  std::string request_;
  std::atomic<std::uint64_t> served_ = 0;
  std::atomic<bool> is_mistaken_ = false;
  boost::asio::io_context io_{1};
  std::jthread thread_;
};

}  // namespace quorate::bench
