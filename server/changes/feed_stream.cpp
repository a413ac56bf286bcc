#include "server/changes/feed_stream.hpp"

#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/changes/change_hub.hpp"

namespace quorate {

FeedStream::FeedStream(const Services& services, const HttpRequest& request, FeedStart start,
                       EventFormat format, std::unique_ptr<Subscription> subscription)
    : CountedBody(services, request, std::move(subscription)),
      reader_(services, request, std::move(start), std::move(format), this->subscription()),
      progress_at_(deadline_after(services.history.progress_every)) {}

boost::asio::awaitable<BodyStream::Progress> FeedStream::produce(std::string& out) {
  if (!std::exchange(has_begun_, true)) {
    out += kEventStreamStart;
    co_return Progress::more;
  }
  EventWriter& writer = reader_.writer();
  writer.note_sent();
  const bool was_within_event = writer.is_within_event();
  ChangeHub& hub = *services().changes;
  if (std::exchange(must_wait_, false) && hub.check_health())
    co_await subscription()->wait(progress_at_);
  if (const Result<void> healthy = hub.check_health(); !healthy)
    co_return end_with(problem_of(healthy.error(), request()).error(), out, was_within_event);
  OrProblem<bool> has_more = true;
  // The position after the rows comes before any change, so that the client can keep them.
  if (is_current_ || !is_progress_due()) has_more = co_await reader_.read(out);
  const OrProblem<void> permitted = co_await reader_.check_rights();
  if (!permitted) {
    out.clear();
    co_return end_with(permitted.error(), out, was_within_event);
  }
  if (!has_more) {
    const bool is_whole = writer.take_back_open_event(out);
    co_return end_with(has_more.error(), out, !is_whole);
  }
  must_wait_ = !*has_more;
  if (out.empty() && is_progress_due()) {
    append_progress_event(out, writer.position(), writer.format().mark);
    is_current_ = reader_.has_caught_up();
  }
  if (!out.empty()) progress_at_ = deadline_after(services().history.progress_every);
  co_return Progress::more;
}

bool FeedStream::is_progress_due() {
  if (reader_.has_rows_left() || reader_.writer().is_within_event()) return false;
  return (!is_current_ && reader_.has_caught_up()) ||
         std::chrono::steady_clock::now() >= progress_at_;
}

// An event that has no end is never delivered, so the client gets it again when it reconnects.
BodyStream::Progress FeedStream::end_with(const HttpResponse& problem, std::string& out,
                                          bool is_within_event) {
  if (is_within_event) return cut(problem);
  append_error_event(out, problem);
  return Progress::end;
}

}  // namespace quorate
