#include "server/app/request_sender.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <utility>

namespace quorate {
namespace {

// Returns the address in its usual form, without the port that some proxies add; empty if it is
// none.
std::string plain_address(std::string text) {
  if (text.starts_with('['))
    text = text.substr(1, text.find(']') - 1);
  else if (std::ranges::count(text, ':') == 1)
    text.resize(text.find(':'));
  boost::system::error_code error;
  const auto address = boost::asio::ip::make_address(text, error);
  if (error) return "";
  if (address.is_v6() && address.to_v6().is_v4_mapped())
    return boost::asio::ip::make_address_v4(boost::asio::ip::v4_mapped, address.to_v6())
        .to_string();
  return address.to_string();
}

// A page cannot give a WebSocket an Authorization header, but names of protocols.
void take_token_of_web_socket(HttpRequest& request) {
  constexpr std::string_view kPrefix = "bearer.";
  if (request.headers.find("Upgrade").empty() || request.headers.count("Authorization") != 0)
    return;
  const std::string offered = request.headers.joined("Sec-WebSocket-Protocol");
  const std::size_t begin = offered.find(kPrefix);
  if (begin == std::string::npos) return;
  const std::string token = offered.substr(begin + kPrefix.size());
  request.headers.add("Authorization", "Bearer " + token.substr(0, token.find_first_of(", ")));
}

// An EventSource cannot send an Authorization header either (RFC 6750 §2.3).
void take_token_of_event_source(HttpRequest& request) {
  if (request.query.empty() || (request.path != "/v1/changes" && request.path != "/v1/live"))
    return;
  const auto token = std::ranges::find(request.query, "access_token", &QueryParameter::name);
  if (token == request.query.end()) return;
  request.headers.add("Authorization", "Bearer " + token->value);
  request.query.erase(token);
}

}  // namespace

std::string client_of(const HttpRequest& request, const std::vector<std::string>& proxies) {
  const auto is_trusted = [&proxies](const std::string& address) {
    return std::ranges::find(proxies, address) != proxies.end();
  };
  std::string client = request.peer;
  std::string chain = is_trusted(client) ? request.headers.joined("X-Forwarded-For") : "";
  while (is_trusted(client) && !chain.empty()) {
    const std::size_t comma = chain.rfind(',');
    std::string last = comma == std::string::npos ? chain : chain.substr(comma + 1);
    std::erase(last, ' ');
    last = plain_address(std::move(last));
    if (last.empty()) break;
    client = std::move(last);
    chain.resize(comma == std::string::npos ? 0 : comma);
  }
  return client;
}

void take_browser_token(HttpRequest& request) {
  take_token_of_web_socket(request);
  take_token_of_event_source(request);
}

}  // namespace quorate
