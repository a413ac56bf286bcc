// GET /v1/changes
#include <array>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/api/served_database.hpp"
#include "server/history/database_marks.hpp"
#include "server/history/feeds/change_handlers.hpp"
#include "server/history/feeds/change_hub.hpp"
#include "server/history/feeds/feed_reader.hpp"
#include "server/history/feeds/feed_services.hpp"
#include "server/http/accepted_media.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// A page ends at the first chance after this size.
constexpr std::size_t kFullPageBytes = 4UL * 1024 * 1024;
constexpr std::chrono::milliseconds kPageSearchTime{5'000};

// A page as JSON. With a subscription, it may wait for its first event. Errors before that event
// have their own status. After a later one, the page ends, and the next request gets the error.
class FeedPage final : public FeedReader {
 public:
  FeedPage(const FeedServices& feeds, const HttpRequest& request, FeedStart start,
           const FeedRequest& feed, std::unique_ptr<Subscription> subscription)
      : FeedReader(feeds, request, std::move(start), feed.format, std::move(subscription)),
        has_only_rows_(feed.wants_rows),
        wait_until_(deadline_after(feed.wait)),
        search_until_(deadline_after(std::max(feed.wait, kPageSearchTime))) {
    text().own = R"({"events":[)";
  }

  // Adds to the text until there is a chunk to send. Returns false if it has the end of the page.
  awaitable<OrProblem<bool>> fill() {
    OrProblem<void> has_read;
    while (has_read && !is_complete() && text().size() < kWholeBodyBytes) {
      const std::size_t before = text().size();
      has_read = co_await read(std::min(wait_until_, deadline_after(kPollLookEvery)));
      // It must not hold memory while it waits for more.
      if (text().size() != before && !hub().sending().has_room()) break;
    }
    OrProblem<void> permitted = co_await cursor().check_rights();
    if (!permitted) co_return std::unexpected(std::move(permitted.error()));
    if (has_read && !is_complete()) co_return true;
    if (!has_read && (!has_events() || !take_back_open_event()))
      co_return std::unexpected(std::move(has_read.error()));
    co_await advance_position();
    const bool has_more = !has_read || position().done() < cursor().known_index();
    std::string& out = text().own;
    out.append(R"(],"next":")").append(to_string(position())).append(mark());
    out.append(has_more ? R"(","has_more":true,"index":)" : R"(","has_more":false,"index":)");
    out.append(std::to_string(cursor().known_index())).append("}");
    co_return false;
  }

 private:
  bool is_complete() {
    const Deadline now = std::chrono::steady_clock::now();
    const bool is_long = is_full() || sent_bytes() + text().size() >= kFullPageBytes;
    const bool has_waited = (has_events() || now >= wait_until_) && cursor().has_caught_up();
    return is_at_position() && (has_only_rows_ || is_long || has_waited || now >= search_until_);
  }

  awaitable<Progress> produce() override {
    const OrProblem<bool> continues = co_await fill();
    if (!continues) co_return cut(continues.error());
    co_return *continues ? Progress::more : Progress::end;
  }

  const bool has_only_rows_;
  const Deadline wait_until_;
  // A page of a selective filter ends then, with the position that it has reached.
  const Deadline search_until_;
};

// A feed as Server-Sent Events.
class FeedStream final : public FeedReader {
 public:
  using FeedReader::FeedReader;

 private:
  awaitable<Progress> produce() override {
    const bool was_within_event = is_within_event();
    OrProblem<void> has_read;
    // The position after the rows comes before any change, so that the client can keep them.
    if (is_current_ || !is_progress_due()) has_read = co_await read(progress_at_);
    const OrProblem<void> permitted = co_await cursor().check_rights();
    if (!permitted) {
      text() = {};
      co_return end_with(permitted.error(), was_within_event);
    }
    if (!has_read) co_return end_with(has_read.error(), !take_back_open_event());
    if (text().empty() && is_progress_due()) {
      co_await advance_position();
      append_progress_event(text().own, position(), mark());
      is_current_ = cursor().has_caught_up();
    }
    if (!text().empty()) progress_at_ = deadline_after(feeds().options.progress_every);
    co_return Progress::more;
  }

  bool is_progress_due() {
    return is_at_position() && ((!is_current_ && cursor().has_caught_up()) ||
                                std::chrono::steady_clock::now() >= progress_at_);
  }

  // An event that has no end is never delivered, so the client gets it again when it reconnects.
  Progress end_with(const HttpResponse& problem, bool is_incomplete) {
    if (is_incomplete) return cut(problem);
    append_error_event(text().own, problem);
    return Progress::end;
  }

  // The client has been told that the stream has caught up.
  bool is_current_ = false;
  Deadline progress_at_ = deadline_after(feeds().options.progress_every);
};

}  // namespace

HandlerResult get_changes(const ServedDatabase& served, const HttpRequest& request) {
  constexpr std::array<std::string_view, 2> kOffered{"application/json", kEventStreamType};
  const std::optional<std::size_t> media = choose_media(request.headers.joined("Accept"), kOffered);
  if (!media) {
    co_return problem_response(HttpProblem::not_acceptable,
                               "There is application/json and text/event-stream.",
                               request.context.id);
  }
  const bool is_stream = kOffered.at(*media) == kEventStreamType;
  Result<FeedRequest> feed = decode_feed_request(request, served.limits.core, is_stream);
  if (!feed) co_return fail(feed);
  if (auto supported = check_history_engine(served.access.dialect); !supported)
    co_return fail(supported);
  Result<std::string> mark = feed_mark(served.access);
  if (!mark) co_return fail(mark);
  feed->format.mark = std::move(*mark);
  OrProblem<FeedStart> start = co_await start_feed(*served.feeds, request, *feed);
  if (!start) co_return std::move(start.error());
  const std::uint64_t index = start->index;
  std::unique_ptr<Subscription> subscription;
  if (is_stream || (feed->wait.count() != 0 && !feed->wants_rows)) {
    auto opened = co_await Subscription::open(served.feeds->hub, request,
                                              std::exchange(start->interest, {}), index);
    if (!opened) co_return fail(opened);
    subscription = std::move(*opened);
  }
  HttpResponse response;
  if (is_stream) {
    auto body = std::make_unique<FeedStream>(*served.feeds, request, std::move(*start),
                                             feed->format, std::move(subscription));
    body->text().own = kEventStreamStart;
    response = event_stream_response(std::move(body), index);
  } else {
    auto page = std::make_unique<FeedPage>(*served.feeds, request, std::move(*start), *feed,
                                           std::move(subscription));
    OrProblem<bool> continues = co_await page->fill();
    if (!continues) co_return std::move(continues.error());
    response = {.headers = {{"Cache-Control", "no-store"}}, .index = page->cursor().known_index()};
    CountedBody::attach(std::move(page), !*continues, response);
  }
  response.headers.emplace_back("Vary", "Accept");
  co_return response;
}

}  // namespace quorate
