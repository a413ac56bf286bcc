#include "server/history/feeds/event_stream.hpp"

#include <algorithm>
#include <utility>

#include "server/history/feeds/change_hub.hpp"

namespace quorate {
namespace {

// A subscriber copies between so much of a shared text at a time, by how much memory is free.
constexpr std::size_t kLeastSliceBytes = 1024;
constexpr std::size_t kUsualSliceBytes = 4UL * 1024;
// After this much, it also lets other connections run.
constexpr std::size_t kMostSliceBytes = 256UL * 1024;
// Many clients get a large text at once, and may share a network that is slow for all of them.
constexpr std::chrono::seconds kLargeStallTime{10};

std::size_t slice_bytes(const SubscriberMemory& memory) {
  const std::size_t free = memory.limit() / 2 - std::min(memory.used(), memory.limit() / 2);
  if (!memory.has_room()) return kLeastSliceBytes;
  return std::clamp(free / 32, kUsualSliceBytes, kMostSliceBytes);
}

}  // namespace

CountedBody::CountedBody(const FeedServices& feeds, const HttpRequest& request,
                         std::unique_ptr<Subscription> subscription)
    : feeds_(feeds),
      request_(request),
      subscription_(std::move(subscription)),
      unsent_(feeds.hub.sending()) {}

void CountedBody::attach(std::unique_ptr<CountedBody> body, bool is_complete,
                         HttpResponse& response) {
  if (is_complete && body->text_.splices.empty() && body->text_.size() <= kWholeBodyBytes) {
    response.body = std::move(body->text_.own);
    return;
  }
  if (is_complete) body->then_ = Progress::end;
  body->count_text();
  response.stream = std::move(body);
}

boost::asio::awaitable<BodyStream::Progress> CountedBody::next(std::string& out) {
  count_text();
  while (then_ == Progress::more && text_.empty()) {
    if (is_abandoned_ || has_client_left(request_)) co_return Progress::cut;
    then_ = co_await produce();
  }
  if (sent_of_text_ - paced_at_ >= kMostSliceBytes) {
    paced_at_ = sent_of_text_;
    co_await hub().lanes().run(kMostSliceBytes, [] {});
  }
  take_chunk(out);
  unsent_.set(text_.own.capacity() + out.capacity());
  co_return text_.empty() ? then_ : Progress::more;
}

void CountedBody::take_chunk(std::string& out) {
  const std::size_t size = text_.size();
  if (text_.splices.empty()) {
    out = std::move(text_.own);
  } else {
    const std::size_t bytes = std::min(slice_bytes(hub().sending()), size - sent_of_text_);
    out.reserve(bytes);
    while (out.size() < bytes)
      out += text_.piece_at(sent_of_text_ + out.size()).substr(0, bytes - out.size());
  }
  taken_at_ = std::chrono::steady_clock::now();
  sent_bytes_ += out.size();
  sent_of_text_ += out.size();
  if (sent_of_text_ < size) return;
  // Assigning an empty string would keep the buffer.
  std::ignore = std::exchange(text_, {});
  sent_of_text_ = paced_at_ = 0;
}

ChangeHub& CountedBody::hub() const {
  return feeds_.hub;
}

void CountedBody::abandon() {
  is_abandoned_ = true;
  if (subscription_) WakeSignal::wake(subscription_->signal());
}

// Clients that do not read lose their connections before the others have to wait for memory.
bool CountedBody::is_memory_short() const {
  const SubscriberMemory& sending = hub().sending();
  const bool holds_up_large = !text_.splices.empty() && hub().large_texts().memory().was_short() &&
                              std::chrono::steady_clock::now() >= taken_at_ + kLargeStallTime;
  return sending.used() > sending.limit() / 4 * 3 || hub().live().is_memory_short() ||
         holds_up_large;
}

BodyStream::Progress CountedBody::cut(const HttpResponse& problem) {
  failure_ = {.code = ErrorCode::node_unavailable, .message = problem.problem->detail};
  text_ = {};
  return Progress::cut;
}

HttpResponse event_stream_response(std::unique_ptr<CountedBody> body, std::uint64_t index) {
  return {.content_type = kEventStreamType,
          .headers = {{"Cache-Control", "no-store, no-transform"}, {"X-Accel-Buffering", "no"}},
          .index = index,
          .stream = std::move(body)};
}

void append_progress_event(std::string& out, const FeedPosition& position,
                           const std::string& mark) {
  const std::string text = to_string(position) + mark;
  out.append(R"(data: {"type":"progress","index":)").append(std::to_string(position.index()));
  out.append(R"(,"position":")").append(text).append("\"}\nid: ").append(text).append("\n\n");
}

void append_error_event(std::string& out, const HttpResponse& problem) {
  // The first member of a problem is its own type.
  out.append(R"(data: {"type":"error")")
      .append(problem.body, problem.body.find(','))
      .append("\n\n");
}

}  // namespace quorate
