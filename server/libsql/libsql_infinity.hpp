// JSON has no infinity, and libSQL's clients disagree about what to do instead.
#pragma once

#include <cstdint>

#include "server/http/http_message.hpp"

namespace quorate {

// libSQL's and Turso's servers send `null`. Clients in Go and Rust fail on the number 1e999, but
// @libsql/client and Python's libsql-client read it as infinity, and fail on null.
enum class InfinityStyle : std::uint8_t { null, number };

InfinityStyle infinity_style_of(const HttpRequest& request);

}  // namespace quorate
