#include "server/history/shapes/shape_follower.hpp"

#include <algorithm>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/history/feeds/change_hub.hpp"

namespace quorate {
namespace {

using ShapeStep = boost::asio::awaitable<OrProblem<ShapeFollower::Step>>;

// A response ends with the block that reaches this size.
constexpr std::size_t kShapeResponseBytes = 4UL * 1024 * 1024;
// Only a new response can give the client a handle that is stamped for its latest offset.
constexpr std::chrono::seconds kUnstampedTime{20};

// How long a live request stays silent at most. Electric's client gives up after 45 s.
std::chrono::milliseconds shape_silence(const HistoryOptions& options) {
  constexpr std::chrono::milliseconds kLongest{20'000};
  return std::min(options.progress_every, kLongest);
}

}  // namespace

ShapeFollower::ShapeFollower(const ShapeCall& call, Shape shape,
                             std::unique_ptr<Subscription> given)
    : CountedBody(call.feeds, call.http, std::move(given)),
      shape_(std::move(shape)),
      interest_{.tables = {shape_.table.name}, .cost_per_byte = 1 + shape_.where.cost_per_byte()},
      messages_(shape_, call.request.wants_events),
      cursor_({.feeds = call.feeds,
               .interest = interest_,
               .sink = *this,
               .request = &call.http,
               .subscription = subscription(),
               .goal = call.options.min_index,
               .checked_index = call.request.offset->index - 1,
               .needs_continuity = true},
              {.next = *call.request.offset, .position = {}}) {}

ShapeStep ShapeFollower::read(Deadline wait_until) {
  OrProblem<Step> step = co_await cursor_.read_for_client(wait_until);
  if (!fits_) step = Step::stopped;
  co_return step;
}

ShapeStep ShapeFollower::look_ahead(Deadline deadline) {
  is_looking_ahead_ = true;
  OrProblem<Step> step = Step::more;
  while (step == Step::more && std::chrono::steady_clock::now() < deadline)
    step = co_await read(deadline);
  co_return step;
}

ShapeStep ShapeFollower::poll() {
  const Deadline deadline =
      deadline_after(subscription() == nullptr ? *feeds().access.limits.default_timeout
                                               : shape_silence(feeds().options));
  messages_.open(text().own);
  OrProblem<Step> step;
  for (bool is_complete = false; !is_complete;) {
    step = co_await read(std::min(deadline, deadline_after(kPollLookEvery)));
    if (!step || step == Step::stopped) co_return step;
    const bool is_over = std::chrono::steady_clock::now() >= deadline;
    // No offset stands for a place within a block, where it may have to wait for memory.
    const bool is_at_offset = cursor_.spot().record == 0;
    if (is_over && !is_at_offset) {
      const std::string why = "The subscribers' memory is used up. Retry shortly.";
      co_return problem_of({.code = ErrorCode::overloaded, .message = why}, request());
    }
    const bool has_messages = messages_.count() != 0;
    const bool is_long = text().size() >= kShapeResponseBytes || !text().splices.empty() ||
                         (has_messages && !hub().sending().has_room());
    const bool has_all = step == Step::caught_up && (has_messages || subscription() == nullptr);
    is_complete = is_at_offset && (is_over || is_long || has_all);
  }
  OrProblem<void> permitted = co_await cursor_.check_rights();
  if (!permitted) co_return std::unexpected(std::move(permitted.error()));
  if (step == Step::caught_up) messages_.up_to_date(text().own, offset().index - 1);
  messages_.close(text().own);
  co_return step;
}

// Changes as Server-Sent Events. Electric's client takes them at each `up-to-date`, and knows no
// event for errors. So on any problem the stream just ends, and the next request gets the status.
boost::asio::awaitable<BodyStream::Progress> ShapeFollower::produce() {
  if (end_at_ && std::chrono::steady_clock::now() >= *end_at_ && messages_.count() == confirmed_)
    co_return Progress::end;
  const OrProblem<Step> step = co_await read(std::min(confirm_at_, end_at_.value_or(confirm_at_)));
  const OrProblem<void> permitted = co_await cursor_.check_rights();
  if (!step || step == Step::stopped || !permitted) {
    text() = {};
    co_return Progress::end;
  }
  const bool is_due = step == Step::caught_up && std::chrono::steady_clock::now() >= confirm_at_;
  if (cursor_.is_between_entries() && (messages_.count() != confirmed_ || is_due)) {
    messages_.up_to_date(text().own, offset().index - 1);
    confirmed_ = messages_.count();
    if (!end_at_ && offset() != first_offset_) end_at_ = deadline_after(kUnstampedTime);
    confirm_at_ = deadline_after(shape_silence(feeds().options));
  }
  co_return Progress::more;
}

// The history may have one more column: a row id that SQL has no name for.
bool ShapeFollower::consider(const HistoryTable& table, RowImages& images) {
  const std::vector<HistoryColumn>& columns = shape_.table.columns;
  const auto first_other =
      std::ranges::mismatch(columns, table.columns, {}, &HistoryColumn::name, &HistoryColumn::name);
  fits_ = is_bound_ = first_other.in1 == columns.end() && (is_bound_ || shape_.where.bind(table));
  // The client starts over, and learns the reason from the initial rows.
  if (fits_ && !images.after.empty() && !check_exact(shape_, images.after))
    fits_ = !shape_.where.holds_for(images.after);
  for (RowImage* const image : {&images.before, &images.after}) {
    if (!fits_ || is_looking_ahead_ || image->empty() || !shape_.where.holds_for(*image))
      image->clear();
  }
  return fits_;
}

void ShapeFollower::render(const DecodedBlock& block, std::size_t, const RowImages& images,
                           std::string& out) {
  messages_.render_change(out, images.before, images.after, block.stored().place.index);
}

bool ShapeFollower::take_change(const DecidedEvent&, const OutgoingText& change) {
  messages_.separate(text().own);
  text().append(change);
  count_text();
  return true;
}

}  // namespace quorate
