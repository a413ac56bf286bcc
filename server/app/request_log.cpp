#include "server/app/request_log.hpp"

#include <spdlog/spdlog.h>

namespace quorate {
namespace {

constexpr unsigned kServerError = 500;

}  // namespace

void log_request(const CompletedRequest& answered, bool all) {
  const HttpResponse& response = answered.response;
  const Error* failure =
      response.stream && !answered.is_whole ? &response.stream->failure() : nullptr;
  const bool stream_failed = failure != nullptr && !failure->message.empty();
  const bool is_unknown = response.problem && response.problem->outcome == Outcome::unknown;
  // A readiness probe fails whenever a node starts.
  const bool is_probe = answered.request.path == "/readyz";
  const bool is_bad = !is_probe && (response.status >= kServerError || is_unknown || stream_failed);
  if (!is_bad && !all) return;
  std::string what;
  if (response.problem) {
    what.append(" ")
        .append(response.problem->code)
        .append(", ")
        .append(to_string(response.problem->outcome));
  }
  if (stream_failed) what.append(" cut: ").append(to_string(failure->code));
  if (const std::string& name = answered.request.database_name; !name.empty())
    what.append(", database ").append(name);
  // The query string may contain sensitive data.
  const std::string_view path =
      std::string_view(answered.request.target).substr(0, answered.request.target.find('?'));
  spdlog::log(is_bad ? spdlog::level::warn : spdlog::level::info,
              "request {}: {} {} {}{}, {} bytes in {:.3f} ms{}", ids_of(answered.request.context),
              to_string(answered.request.method), path, response.status, what, answered.bytes,
              static_cast<double>(answered.duration.count()) / 1000.0,
              answered.is_whole ? "" : ", not all of it sent");
}

}  // namespace quorate
