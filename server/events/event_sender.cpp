#include "server/events/event_sender.hpp"

#include "server/events/event_json.hpp"

namespace quorate {

// Gotify shows `title` and `message`, and Slack `text`. ntfy takes them from the body by the
// headers.
boost::asio::awaitable<Result<void>> EventSender::send(std::string url, ClusterEvent event) {
  JsonTree body = to_json(event);
  std::string title = "Quorate: " + event.kind;
  std::ranges::replace(title, '_', ' ');
  body["title"] = title;
  body["text"] = event.message;
  std::vector<std::string> headers{"Content-Type: application/json", "X-Template: yes",
                                   "X-Title: {{.title}}", "X-Message: {{.message}}"};
  return post(std::move(url), std::move(headers), to_text(body));
}

boost::asio::awaitable<Result<void>> EventSender::ping(std::string url) {
  return post(std::move(url), {"Content-Type: text/plain"}, "The status passes.");
}

void EventSender::cancel() {
  is_cancelled_ = true;
  if (poster_) poster_->wake();
}

boost::asio::awaitable<Result<void>> EventSender::post(std::string url,
                                                       std::vector<std::string> headers,
                                                       std::string body) {
  const Result<WebhookTarget> target = parse_target(url);
  if (!target) co_return fail(target);
  WebhookPoster& poster = poster_ ? *poster_ : poster_.emplace(options_);
  const OutgoingText text{.own = std::move(body)};
  const Result<ReceiverResponse> response =
      co_await poster.post(*target, headers, text, is_cancelled_);
  if (!response) co_return fail(response);
  if (response->status / 100 == 2) co_return Result<void>();
  co_return fail(ErrorCode::io_error,
                 "It has responded with status " + std::to_string(response->status) + ".");
}

}  // namespace quorate
