#include "server/shape/shape_bodies.hpp"

#include <algorithm>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/changes/change_hub.hpp"

namespace quorate {

std::chrono::milliseconds shape_silence(const Services& services) {
  constexpr std::chrono::milliseconds kLongest{20'000};
  return std::min(services.history.progress_every, kLongest);
}

InitialRowsBody::InitialRowsBody(const Services& services, const HttpRequest& request, Shape shape,
                                 std::unique_ptr<CurrentRows> rows)
    : CountedBody(services, request, nullptr),
      shape_(std::move(shape)),
      rows_(std::move(rows)),
      messages_(shape_, false) {}

boost::asio::awaitable<Result<void>> InitialRowsBody::read(std::string& out) {
  const Result<std::vector<CurrentRows::Part>> parts = co_await rows_->next();
  if (!parts) co_return fail(parts);
  if (!std::exchange(has_begun_, true)) messages_.open(out);
  for (const CurrentRows::Part& part : *parts) {
    for (const Row& row : part.rows) messages_.initial_row(out, row);
  }
  if (is_done()) {
    messages_.snapshot_end(out, rows_->index());
    messages_.up_to_date(out, rows_->index());
    messages_.close(out);
  }
  co_return Result<void>();
}

boost::asio::awaitable<BodyStream::Progress> InitialRowsBody::produce(std::string& out) {
  out += std::exchange(first_, {});
  if (out.empty()) {
    const Result<void> more = co_await read(out);
    if (!more) co_return cut(problem_of(more.error(), request()).error());
  }
  co_return is_done() ? Progress::end : Progress::more;
}

boost::asio::awaitable<BodyStream::Progress> ReadyChangesBody::produce(std::string& out) {
  out = std::exchange(text_, {});
  co_return Progress::end;
}

ShapeEventsBody::ShapeEventsBody(const Services& services, const HttpRequest& request,
                                 std::unique_ptr<Subscription> subscription,
                                 std::unique_ptr<ShapeFollower> follower)
    : CountedBody(services, request, std::move(subscription)), follower_(std::move(follower)) {}

boost::asio::awaitable<BodyStream::Progress> ShapeEventsBody::produce(std::string& out) {
  const ChangeHub& hub = *services().changes;
  if (std::exchange(must_wait_, false) && hub.check_health())
    co_await subscription()->wait(confirm_at_);
  if (!hub.check_health()) co_return Progress::end;
  const Result<ShapeFollower::Step> step = co_await follower_->read(out);
  const OrProblem<void> permitted = co_await follower_->check_rights();
  if (!step || *step == ShapeFollower::Step::must_refetch || !permitted) {
    out.clear();
    co_return Progress::end;
  }
  must_wait_ = *step == ShapeFollower::Step::caught_up;
  ShapeMessages& messages = follower_->messages();
  const bool is_due = std::chrono::steady_clock::now() >= confirm_at_;
  if (follower_->offset().part == 0 && (messages.count() != confirmed_ || (must_wait_ && is_due))) {
    messages.up_to_date(out, follower_->offset().index - 1);
    confirmed_ = messages.count();
    confirm_at_ = deadline_after(shape_silence(services()));
  }
  co_return Progress::more;
}

}  // namespace quorate
