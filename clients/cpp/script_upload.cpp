#include "clients/cpp/script_upload.hpp"

#include <string>

#include "base/text/line_ends.hpp"
#include "clients/cpp/problem_particulars.hpp"

namespace quorate {
namespace {

// The server gives up on a part of the script before that.
constexpr std::chrono::minutes kLongestPart{35};
constexpr std::size_t kLongestProgressLine = 1024UL * 1024;

std::unexpected<Error> upload_failure(std::string message, bool may_be_applied) {
  message += may_be_applied ? " It may have been applied." : " Nothing was changed.";
  return fail(ErrorCode::io_error, std::move(message),
              may_be_applied ? Outcome::unknown : Outcome::not_applied);
}

}  // namespace

std::unexpected<Error> failure_by(const JsonTree& problem) {
  std::string detail = problem["detail"];
  if (!detail.ends_with('.')) detail += '.';
  std::unexpected<Error> failure = upload_failure(
      std::move(detail), problem.contains("outcome") && problem["outcome"] == "unknown");
  copy_particulars(problem, failure.error());
  return failure;
}

Result<void> upload_script(ApiClient& server, const ScriptUpload& upload) {
  if (auto answered = server.send("POST", "/v1/query", {{"sql", "SELECT 1"}}); !answered)
    return fail(answered);
  std::string rest;
  JsonTree last;
  const auto take_progress = [&](std::string_view line) {
    last = JsonTree::parse(line, nullptr, false);
    if (json_count(last, "bytes") && json_count(last, "total_bytes"))
      upload.on_progress(last["bytes"], last["total_bytes"]);
    return true;
  };
  Result<void> reading;
  bool is_sent = false;
  NodeRequest request{.path = "/v1/scripts?progress=true",
                      .content_type = "application/sql",
                      .time = {},
                      .silence = kLongestPart};
  request.take_body = [&](std::string_view bytes) {
    return feed_lines(rest, bytes, take_progress) && rest.size() <= kLongestProgressLine;
  };
  request.give_body = [&]() -> std::optional<std::string_view> {
    const Result<std::string_view> piece = upload.read();
    if (!piece) {
      reading = fail(piece);
      return std::nullopt;
    }
    is_sent = piece->empty();
    return *piece;
  };
  const Result<FetchedResponse> response = server.transfer(request);
  if (!reading) return reading;
  if (last.contains("end")) return {};
  if (json_field(json_field(last, "error"), "detail").is_string()) return failure_by(last["error"]);
  if (server.is_cancelled) return upload_failure("The request was cancelled.", is_sent);
  if (!response) return upload_failure(response.error().message, is_sent);
  const JsonTree problem = JsonTree::parse(response->body, nullptr, false);
  if (json_field(problem, "detail").is_string()) return failure_by(problem);
  return upload_failure(
      server.url() + " answered with status " + std::to_string(response->status) + ".", is_sent);
}

}  // namespace quorate
