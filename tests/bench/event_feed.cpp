#include "tests/bench/event_feed.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <stdexcept>
#include <system_error>

namespace quorate::bench {
namespace {

constexpr timeval kFeedPatience{.tv_sec = 30, .tv_usec = 0};
constexpr std::size_t kFeedReadBytes = 4096;

}  // namespace

EventFeed::EventFeed(std::uint16_t port, std::string_view query)
    : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  const sockaddr_in server{
      .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  const std::string request = fmt::format(
      "GET /v1/changes?{} HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept: text/event-stream\r\n\r\n", query);
  const bool is_sent =
      socket_ >= 0 &&
      ::setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &kFeedPatience, sizeof(kFeedPatience)) == 0 &&
      ::connect(socket_, reinterpret_cast<const sockaddr*>(&server), sizeof(server)) == 0 &&
      ::send(socket_, request.data(), request.size(), MSG_NOSIGNAL) == std::ssize(request);
  if (is_sent) return;
  const int error = errno;
  if (socket_ >= 0) ::close(socket_);
  throw std::system_error(error, std::generic_category(), "a subscriber cannot connect");
}

// A reset leaves no port waiting, of which many subscribers would take all.
EventFeed::~EventFeed() {
  const linger reset{.l_onoff = 1, .l_linger = 0};
  ::setsockopt(socket_, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
  ::close(socket_);
}

void EventFeed::wait_for(std::string_view text) {
  std::array<char, kFeedReadBytes> bytes{};
  while (!unread_.contains(text)) {
    const ssize_t size =
        unread_.contains("\"retryable\"") ? 0 : ::recv(socket_, bytes.data(), bytes.size(), 0);
    if (size <= 0) throw std::runtime_error(fmt::format("a feed has no {}: {}", text, unread_));
    unread_.append(bytes.data(), static_cast<std::size_t>(size));
  }
  unread_.erase(0, unread_.find(text) + text.size());
}

bool EventFeed::is_open() {
  std::array<char, kFeedReadBytes> bytes{};
  ssize_t size = 0;
  while ((size = ::recv(socket_, bytes.data(), bytes.size(), MSG_DONTWAIT)) > 0)
    unread_.append(bytes.data(), static_cast<std::size_t>(size));
  return size < 0 && errno == EAGAIN && !unread_.contains("\"retryable\"");
}

}  // namespace quorate::bench
