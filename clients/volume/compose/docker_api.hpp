// Sends requests to this machine's Docker daemon: https://docs.docker.com/reference/api/engine/
//
// Threads: any. Calls block. Errors: not_found for status 404; precondition_failed for any other
// refusal, with Docker's message; node_unavailable if it does not respond.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

#include "base/json/json_tree.hpp"
#include "base/util/error.hpp"

namespace quorate::volume {

inline constexpr std::chrono::seconds kDockerPatience{5};

struct DockerRequest {
  std::string method = "GET";
  std::string path;
  JsonTree body = {};
  // 0 for no limit.
  std::chrono::milliseconds time = kDockerPatience;
  // See FetchRequest.
  std::function<bool(std::string_view bytes)> take_body = {};
};

// As DOCKER_HOST has it, or else the usual one.
std::string docker_address();
// Error: precondition_failed, unless that is a Unix socket.
Result<void> check_docker_address();

// Returns null if the response has no JSON.
Result<JsonTree> ask_docker(const DockerRequest& request);
// The same for a request whose response does not matter, and whose subject may be gone.
Result<void> tell_docker(const DockerRequest& request);

}  // namespace quorate::volume
