#include "clients/cpp/change_reader.hpp"

#include <iostream>
#include <thread>
#include <utility>

#include "base/text/line_ends.hpp"

namespace quorate {
namespace {

// By default, the server sends `progress` more than twice as often.
constexpr std::chrono::seconds kFeedSilence{25};
constexpr std::chrono::milliseconds kReconnectPause{250};
// In a row, without an event in between.
constexpr int kMostFeedFailures = 20;
constexpr std::size_t kMaxEventBytes = 2'000'000'000;

class ChangeReader {
 public:
  ChangeReader(ApiClient& server, const ChangeRequest& request, const TakeEvent& take)
      : server_(server), request_(request), take_(take), position_(request.after) {
    if (begins_with_oldest()) position_ = "0";
  }

  Result<void> run() {
    server_.options.time = kFeedSilence;
    return retry_until(
        SteadyTime::max(), kReconnectPause, [this] { return connect(); },
        [this](const Error& error) { return resumes_after(error); });
  }

 private:
  bool resumes_after(const Error& error) {
    const bool is_endless = request_.follows && has_begun_;
    if (!may_pass_ || (++failures_ > kMostFeedFailures && !is_endless)) return false;
    if (failures_ == 1 && has_begun_)
      std::cerr << "quorate: " << error.message << " Reconnecting.\n";
    return true;
  }

  bool begins_with_oldest() const {
    return !has_begun_ && request_.after.empty() && !request_.wants_rows && !request_.follows;
  }

  Result<void> connect() {
    // This finds a node that serves, and explains the usual mistakes.
    if (const Result<JsonTree> found = server_.send("GET", "/v1/history"); !found) {
      const ErrorCode code = found.error().code;
      may_pass_ = has_begun_ && (code == ErrorCode::io_error || is_retryable(code) ||
                                 found.error().outcome == Outcome::unknown);
      return fail(found);
    }
    const std::string start = !position_.empty()    ? "after=" + url_encoded(position_)
                              : request_.wants_rows ? "rows=true"
                                                    : "rows=false";
    if (request_.follows && !learning_.joinable()) learning_ = server_.cluster().keep_learning();
    line_.clear();
    event_.clear();
    event_id_.clear();
    problem_ = nullptr;
    const Result<FetchedResponse> response =
        server_.transfer({.method = "GET",
                          .path = "/v1/changes?" + start + request_.parameters,
                          .headers = {"Accept: text/event-stream"},
                          .resending = Resending::resumable,
                          .time = {},
                          .silence = kFeedSilence,
                          .take_body = [this](std::string_view bytes) { return add(bytes); }});
    if (is_done_) return {};
    if (response && response->status != 200)
      problem_ = JsonTree::parse(response->body, nullptr, false);
    if (problem_.contains("detail")) return refused();
    may_pass_ = !response || response->status / 100 != 4;
    if (!response) return fail(response);
    return fail(ErrorCode::io_error, server_.url() + " has ended the stream, with status " +
                                         std::to_string(response->status) + ".");
  }

  Result<void> refused() {
    const bool has_oldest = begins_with_oldest() && problem_.contains("oldest_index");
    if (has_oldest) position_ = to_text(problem_["oldest_index"]);
    may_pass_ = has_oldest || problem_.value("retryable", false);
    return fail(ErrorCode::io_error, problem_.value("detail", ""));
  }

  bool add(std::string_view bytes) {
    const auto take = [this](std::string& line) { return add_line(std::move(line)); };
    return feed_lines(line_, bytes, take) && line_.size() <= kMaxEventBytes;
  }

  bool add_line(std::string line) {
    if (line.empty()) return event_.empty() || end_event(std::exchange(event_, {}));
    const bool is_data = line.starts_with("data:");
    if (!is_data && !line.starts_with("id:")) return true;
    line.erase(0, line.find_first_not_of(' ', line.find(':') + 1));
    (is_data ? event_ : event_id_) = std::move(line);
    return true;
  }

  // The type is the first member, so a large event need not be parsed.
  bool end_event(const std::string& event) {
    if (event.starts_with(R"({"type":"error")")) {
      problem_ = JsonTree::parse(event, nullptr, false);
      return false;
    }
    has_begun_ = true;
    failures_ = 0;
    if (!event_id_.empty()) position_ = event_id_;
    const bool is_progress = event.starts_with(R"({"type":"progress")");
    if (is_progress && std::exchange(has_caught_up_, true)) return true;
    is_done_ = !take_(event) || (is_progress && !request_.follows);
    return !is_done_;
  }

  ApiClient& server_;
  const ChangeRequest& request_;
  const TakeEvent& take_;
  std::string position_;
  bool has_begun_ = false;
  bool has_caught_up_ = false;
  bool is_done_ = false;
  int failures_ = 0;
  std::jthread learning_;

  // --- of this connection ---
  std::string line_;
  std::string event_;
  std::string event_id_;
  JsonTree problem_;
  // Another attempt may succeed.
  bool may_pass_ = true;
};

}  // namespace

Result<void> read_changes(ApiClient& server, const ChangeRequest& request, const TakeEvent& take) {
  return ChangeReader(server, request, take).run();
}

}  // namespace quorate
