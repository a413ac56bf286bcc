#include "clients/volume/compose/docker_api.hpp"

#include <cstdlib>

#include "base/http/http_fetch.hpp"

namespace quorate::volume {
namespace {

constexpr std::string_view kUnixScheme = "unix://";

}  // namespace

std::string docker_address() {
  const char* const given = std::getenv("DOCKER_HOST");
  return given != nullptr && *given != '\0' ? given : "unix:///var/run/docker.sock";
}

Result<void> check_docker_address() {
  if (docker_address().starts_with(kUnixScheme)) return {};
  return fail(ErrorCode::precondition_failed,
              "--compose requires the Docker of this machine, but DOCKER_HOST is " +
                  docker_address() + ".");
}

Result<JsonTree> ask_docker(const DockerRequest& request) {
  FetchRequest sent{.url = "http://docker" + request.path,
                    .method = request.method,
                    .time = request.time,
                    .take_body = request.take_body,
                    .unix_socket = docker_address().substr(kUnixScheme.size())};
  if (!request.body.is_null()) {
    sent.headers = {"Content-Type: application/json"};
    sent.body = to_text(request.body);
  }
  const Result<FetchedResponse> response = fetch(sent);
  if (!response) {
    const bool is_stopped = response.error().code == ErrorCode::node_unavailable;
    return fail(ErrorCode::node_unavailable,
                std::string("Docker ") + (is_stopped ? "does not run" : "does not respond") +
                    " at " + docker_address() + ".");
  }
  JsonTree json = JsonTree::parse(response->body, nullptr, false);
  if (json.is_discarded()) json = nullptr;
  // 304 means that it was started or stopped already.
  if (response->status / 100 == 2 || response->status == 304) return json;
  return fail(response->status == 404 ? ErrorCode::not_found : ErrorCode::precondition_failed,
              "Docker responds with " + std::to_string(response->status) + ": " +
                  json_text(json, "message"));
}

Result<void> tell_docker(const DockerRequest& request) {
  const Result<JsonTree> response = ask_docker(request);
  if (response || response.error().code == ErrorCode::not_found) return {};
  return fail(response);
}

}  // namespace quorate::volume
