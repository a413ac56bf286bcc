// Sends a script of any length to POST /v1/scripts, in constant memory. Blocks.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "clients/cpp/api_client.hpp"

namespace quorate {

struct ScriptUpload {
  // Returns the next piece, which must stay valid until the next call, and "" at the end.
  std::function<Result<std::string_view>()> read;
  // Is told how far the server has run it.
  std::function<void(std::uint64_t done, std::uint64_t total)> on_progress;
};

// It is sent once, to a node that answers. Errors: those of `read`, and of ApiClient::send().
Result<void> upload_script(ApiClient& server, const ScriptUpload& upload);

// Returns the error of an upload that has ended with this problem, which must have a `detail`.
std::unexpected<Error> failure_by(const JsonTree& problem);

}  // namespace quorate
