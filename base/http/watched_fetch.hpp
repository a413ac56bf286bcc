// A fetch() for callers that have other servers to turn to. Blocks.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "base/http/http_fetch.hpp"

namespace quorate {

inline constexpr std::chrono::milliseconds kFetchWatchPause{50};

struct FetchProgress {
  // When the request began, or a byte of a body was last sent or received.
  std::chrono::steady_clock::time_point moved_at;
  // Until then, the server cannot have seen the request.
  bool is_sent = false;
};

struct FetchWatch {
  // Is called at least every kFetchWatchPause, and must not fetch. The request fails once it
  // returns false.
  std::function<bool(const FetchProgress&)> keeps_waiting = {};
  // "HOST:PORT:ADDRESS,...", which takes the place of a DNS lookup. May be empty.
  std::string addresses = {};
};

// Errors: those of fetch(). With `keeps_waiting`, their outcome is `unknown` if the server may have
// seen the request.
Result<FetchedResponse> fetch_watched(const FetchRequest& request, const FetchWatch& watch);

}  // namespace quorate
