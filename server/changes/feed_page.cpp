#include "server/changes/feed_page.hpp"

#include <algorithm>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/changes/change_hub.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// A longer page is sent in chunks.
constexpr std::size_t kPageChunkBytes = 64UL * 1024;
// A page ends at the first chance after this size.
constexpr std::size_t kFullPageBytes = 4UL * 1024 * 1024;
constexpr std::chrono::milliseconds kPageSearchTime{5'000};

}  // namespace

FeedPage::FeedPage(const Services& services, const HttpRequest& request, FeedStart start,
                   const FeedRequest& feed, std::unique_ptr<Subscription> subscription)
    : CountedBody(services, request, std::move(subscription)),
      reader_(services, request, std::move(start), feed.format, this->subscription()),
      has_only_rows_(feed.wants_rows),
      wait_until_(deadline_after(feed.wait)),
      search_until_(deadline_after(std::max(feed.wait, kPageSearchTime))),
      charge_(services.changes->sending()) {}

bool FeedPage::has_events() {
  return reader_.writer().events() != 0;
}

// Returns false if the page has all of its events.
awaitable<OrProblem<bool>> FeedPage::step() {
  const EventWriter& writer = reader_.writer();
  const Deadline now = std::chrono::steady_clock::now();
  if (!reader_.has_rows_left() && !writer.is_within_event()) {
    const bool is_full = writer.is_full() || sent_bytes_ + text_.size() >= kFullPageBytes;
    const bool has_waited = has_events() || now >= wait_until_;
    if (has_only_rows_ || is_full || now >= search_until_) co_return false;
    if (has_waited && reader_.has_caught_up()) co_return false;
  }
  if (has_client_left(request())) {
    const Error left{.code = ErrorCode::deadline_exceeded, .message = "The client has left."};
    co_return problem_of(left, request());
  }
  if (subscription() != nullptr || services().stopping) {
    if (const Result<void> healthy = services().changes->check_health(); !healthy)
      co_return problem_of(healthy.error(), request());
  }
  OrProblem<bool> has_more = co_await reader_.read(text_);
  if (!has_more || *has_more || subscription() == nullptr || has_events()) co_return has_more;
  OrProblem<void> permitted = co_await reader_.check_rights();
  if (!permitted) co_return std::unexpected(std::move(permitted.error()));
  co_await subscription()->wait(std::min(wait_until_, deadline_after(kPollLookEvery)));
  // The position moves past what has not concerned this client meanwhile.
  has_more = co_await reader_.read(text_);
  if (!has_more) co_return has_more;
  co_return true;
}

// Adds to the text until there is a chunk to send. Returns false if it has the end of the page.
awaitable<OrProblem<bool>> FeedPage::fill() {
  EventWriter& writer = reader_.writer();
  OrProblem<bool> continues = true;
  while (continues && *continues && text_.size() < kPageChunkBytes) {
    const std::size_t before = text_.size();
    continues = co_await step();
    // It must not hold memory while it waits for more.
    if (text_.size() != before && !services().changes->sending().has_room()) break;
  }
  OrProblem<void> permitted = co_await reader_.check_rights();
  if (!permitted) co_return std::unexpected(std::move(permitted.error()));
  if (continues && *continues) co_return true;
  if (!continues && (!has_events() || !writer.take_back_open_event(text_))) co_return continues;
  const bool has_more = !continues || writer.position().done() < reader_.known_index();
  text_.append(R"(],"next":")").append(to_string(writer.position())).append(writer.format().mark);
  text_.append(has_more ? R"(","has_more":true,"index":)" : R"(","has_more":false,"index":)");
  text_.append(std::to_string(reader_.known_index())).append("}");
  co_return false;
}

awaitable<HttpResponse> FeedPage::respond(std::unique_ptr<FeedPage> page) {
  OrProblem<bool> continues = co_await page->fill();
  if (!continues) co_return std::move(continues.error());
  HttpResponse response{.headers = {{"Cache-Control", "no-store"}},
                        .index = page->reader_.known_index()};
  if (*continues) {
    page->charge_.set(page->text_.capacity());
    response.stream = std::move(page);
  } else {
    response.body = std::move(page->text_);
  }
  co_return response;
}

awaitable<BodyStream::Progress> FeedPage::produce(std::string& out) {
  OrProblem<bool> continues = true;
  if (text_.empty()) continues = co_await fill();
  if (!continues) co_return cut(continues.error());
  sent_bytes_ += text_.size();
  out = std::exchange(text_, {});
  charge_.set(0);
  reader_.writer().note_sent();
  co_return *continues ? Progress::more : Progress::end;
}

}  // namespace quorate
