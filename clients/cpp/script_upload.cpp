#include "clients/cpp/script_upload.hpp"

#include <string>

#include "clients/cpp/problem_particulars.hpp"

namespace quorate {
namespace {

// The server gives up on a part of the script before that.
constexpr std::chrono::minutes kLongestPart{35};
constexpr std::size_t kLongestProgressLine = 1024UL * 1024;

class ProgressLines {
 public:
  explicit ProgressLines(const ScriptUpload& upload) : upload_(upload) {}

  bool add(std::string_view bytes) {
    rest_ += bytes;
    for (std::size_t end = rest_.find('\n'); end != std::string::npos; end = rest_.find('\n')) {
      last_ = JsonTree::parse(rest_.substr(0, end), nullptr, false);
      rest_.erase(0, end + 1);
      if (last_.contains("bytes") && last_["bytes"].is_number_unsigned() &&
          last_["total_bytes"].is_number_unsigned())
        upload_.on_progress(last_["bytes"], last_["total_bytes"]);
    }
    return rest_.size() <= kLongestProgressLine;
  }
  const JsonTree& last() const { return last_; }

 private:
  const ScriptUpload& upload_;
  std::string rest_;
  JsonTree last_;
};

std::unexpected<Error> upload_failure(std::string message, bool may_be_applied) {
  message += may_be_applied ? " It may have been applied." : " Nothing was changed.";
  return fail(ErrorCode::io_error, std::move(message),
              may_be_applied ? Outcome::unknown : Outcome::not_applied);
}

bool is_problem(const JsonTree& json) {
  return json.contains("detail") && json["detail"].is_string();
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
  ProgressLines lines(upload);
  Result<void> reading;
  bool is_sent = false;
  NodeRequest request{.path = "/v1/scripts?progress=true",
                      .content_type = "application/sql",
                      .time = {},
                      .silence = kLongestPart,

                      .take_body = [&lines](std::string_view bytes) { return lines.add(bytes); }};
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
  const JsonTree& last = lines.last();
  if (last.contains("end")) return {};
  if (last.contains("error") && is_problem(last["error"])) return failure_by(last["error"]);
  if (server.is_cancelled) return upload_failure("The request was cancelled.", is_sent);
  if (!response) return upload_failure(response.error().message, is_sent);
  const JsonTree problem = JsonTree::parse(response->body, nullptr, false);
  if (is_problem(problem)) return failure_by(problem);
  return upload_failure(
      server.url() + " answered with status " + std::to_string(response->status) + ".", is_sent);
}

}  // namespace quorate
