// Requests to other HTTP servers. Blocks.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

struct FetchRequest {
  std::string url;
  std::string method = "GET";
  // "Name: value"
  std::vector<std::string> headers = {};
  std::string body = {};
  // The authority that certifies the server. Empty: those that the system trusts.
  std::string authorities = {};
  // For a server on this machine that is sent no secrets: its certificate is not checked.
  bool trusts_any_certificate = false;
  // Whether to go through the proxy that https_proxy and its like name.
  bool uses_proxy = false;
  std::chrono::milliseconds time{60'000};
  // If not 0, the request also fails once nothing has been sent or received for so long.
  std::chrono::seconds silence{0};
  std::size_t max_bytes = 64UL * 1024 * 1024;
  // Whether it may be sent twice. Then it goes over the connection of this thread's last request,
  // if that is still there. If the server has closed it, the request is sent again over another
  // one.
  bool is_repeatable = false;
  // If given, the request is given up once this is true.
  const std::atomic<bool>* is_cancelled = nullptr;
  // If given, it gets the body of a response with status 200 as that arrives, whatever its size.
  // The request fails if it returns false.
  std::function<bool(std::string_view bytes)> take_body = {};
  // If given, it replaces `body`. It returns the next piece, which must stay valid until the next
  // call; "" at the end; and nullopt to break the request off.
  std::function<std::optional<std::string_view>()> give_body = {};
  // PEM files, for a server that asks who the client is. The key may be in the certificate's file.
  std::string client_certificate = {};
  std::string client_key = {};
  // If given, the server listens on this Unix socket, whatever host the URL names.
  std::string unix_socket = {};
};

struct FetchedResponse {
  long status = 0;
  std::string body;
  // From the header Retry-After; 0 without one.
  std::chrono::seconds retry_after{0};
};

// Follows no redirects. Errors: node_unavailable if nobody listens there, identity_mismatch if the
// certificate is not trusted, else io_error.
Result<FetchedResponse> fetch(const FetchRequest& request);

}  // namespace quorate
