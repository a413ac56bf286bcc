#include "server/shape/shape_responses.hpp"

#include <algorithm>
#include <utility>

#include "core/util/unix_time.hpp"
#include "server/api/handler_tools.hpp"
#include "server/changes/change_hub.hpp"
#include "server/history/history_access.hpp"
#include "server/shape/shape_bodies.hpp"

namespace quorate {
namespace {

using FollowerStep = ShapeFollower::Step;

// A response ends with the block that reaches this size.
constexpr std::size_t kShapeResponseBytes = 4UL * 1024 * 1024;
// Larger responses count in the subscribers' memory until they are sent.
constexpr std::size_t kUncountedBytes = 64UL * 1024;

// The client needs one that differs from its last.
std::string next_cursor(const ShapeRequest& request) {
  const std::string now = std::to_string(unix_ms());
  return now == request.cursor ? now + '0' : now;
}

void add_shape_headers(HttpResponse& response, const ShapeRequest& request, const Shape& shape,
                       std::string handle, HistoryPlace offset) {
  response.headers.emplace_back("electric-handle", std::move(handle));
  response.headers.emplace_back("electric-offset", offset_text(offset));
  if (request.is_live) {
    response.headers.emplace_back("electric-cursor", next_cursor(request));
  } else {
    response.headers.emplace_back("electric-schema", shape.schema);
  }
}

HttpResponse messages_response(const ShapeRequest& request, const Shape& shape, std::string handle,
                               HistoryPlace offset, bool is_up_to_date) {
  HttpResponse response{.headers = {{"Cache-Control", "no-store"}}, .index = offset.index - 1};
  add_shape_headers(response, request, shape, std::move(handle), offset);
  if (is_up_to_date) response.headers.emplace_back("electric-up-to-date", "true");
  return response;
}

HttpResponse first_response(const ShapeRequest& request, const Shape& shape, std::uint64_t index) {
  return messages_response(request, shape, make_handle(shape.digest, index, request.expired_handle),
                           HistoryPlace::after(index), true);
}

HandlerResult initial_rows(ShapeCall call, Shape shape) {
  std::vector<HistoryTable> tables{shape.table};
  Result<std::unique_ptr<CurrentRows>> rows = co_await CurrentRows::open_query(
      call.services, call.http, call.options, std::move(tables), shape_query(shape));
  if (!rows) co_return fail(rows);
  HttpResponse response = first_response(call.request, shape, (*rows)->index());
  auto body = std::make_unique<InitialRowsBody>(call.services, call.http, std::move(shape),
                                                std::move(*rows));
  const Result<void> first = co_await body->read(response.body);
  if (!first) co_return fail(first);
  if (body->is_done()) co_return response;
  if (!call.http.http_1_1) co_return needs_http_1_1(call.http, "A large shape needs HTTP/1.1.");
  body->put_back(std::exchange(response.body, {}));
  response.stream = std::move(body);
  co_return response;
}

// Reads until there is enough for a response. With a subscription, it waits for a first message.
boost::asio::awaitable<Result<FollowerStep>> poll_changes(const ShapeCall& call,
                                                          ShapeFollower& follower,
                                                          Subscription* subscription,
                                                          std::string& out) {
  ChangeHub& hub = *call.services.changes;
  const Deadline deadline =
      deadline_after(subscription == nullptr ? call.services.limits.default_timeout
                                             : shape_silence(call.services));
  SubscriberMemory::Charge collected(hub.sending());
  while (true) {
    const Result<FollowerStep> step = co_await follower.read(out);
    collected.set(out.capacity());
    const bool has_messages = follower.messages().count() != 0;
    const bool is_over = std::chrono::steady_clock::now() >= deadline || has_client_left(call.http);
    if (!step || *step == FollowerStep::must_refetch || is_over) co_return step;
    if (*step == FollowerStep::more) {
      if (out.size() >= kShapeResponseBytes || (has_messages && !hub.sending().has_room()))
        co_return step;
      continue;
    }
    if (has_messages || subscription == nullptr) co_return step;
    if (const Result<void> healthy = hub.check_health(); !healthy) co_return fail(healthy);
    co_await subscription->wait(std::min(deadline, deadline_after(kPollLookEvery)));
    // A withdrawn right need not wait for the deadline.
    const OrProblem<void> permitted = co_await follower.check_rights();
    if (!permitted) co_return step;
  }
}

HandlerResult changes_response(ShapeCall call, Shape shape, Subscription* subscription) {
  ShapeFollower follower(call.services, call.http, std::move(shape), *call.request.offset,
                         call.options.min_index, subscription, false);
  std::string text;
  follower.messages().open(text);
  const Result<FollowerStep> step = co_await poll_changes(call, follower, subscription, text);
  if (!step) co_return fail(step);
  OrProblem<void> permitted = co_await follower.check_rights();
  if (!permitted) co_return std::move(permitted.error());
  if (*step == FollowerStep::must_refetch) co_return must_refetch(call, follower.shape().digest);
  const bool is_up_to_date = *step == FollowerStep::caught_up;
  if (is_up_to_date) follower.messages().up_to_date(text, follower.offset().index - 1);
  follower.messages().close(text);
  HttpResponse response = messages_response(call.request, follower.shape(), call.request.handle,
                                            follower.offset(), is_up_to_date);
  if (text.size() > kUncountedBytes && call.http.http_1_1) {
    response.stream = std::make_unique<ReadyChangesBody>(call.services, call.http, std::move(text));
  } else {
    response.body = std::move(text);
  }
  co_return response;
}

// A stream that meets a reason to refetch just ends, and the client comes back with the offset
// before it. That request must get the 409, so it looks ahead before it begins.
HandlerResult events_response(ShapeCall call, Shape shape,
                              std::unique_ptr<Subscription> subscription) {
  if (!call.http.http_1_1) co_return needs_http_1_1(call.http, "Events need HTTP/1.1.");
  const HistoryPlace offset = *call.request.offset;
  const std::uint64_t known_index = call.options.min_index;
  ShapeFollower scout(call.services, call.http, shape, offset, known_index, nullptr, true);
  while (scout.offset().index <= known_index &&
         std::chrono::steady_clock::now() < call.options.deadline) {
    std::string ignored;
    const Result<FollowerStep> step = co_await scout.read(ignored);
    if (!step) co_return fail(step);
    if (*step == FollowerStep::must_refetch) co_return must_refetch(call, shape.digest);
  }
  auto follower = std::make_unique<ShapeFollower>(call.services, call.http, std::move(shape),
                                                  offset, known_index, subscription.get(), true);
  HttpResponse response = event_stream_response(
      std::make_unique<ShapeEventsBody>(call.services, call.http, std::move(subscription),
                                        std::move(follower)),
      offset.index - 1);
  add_shape_headers(response, call.request, scout.shape(), call.request.handle, offset);
  co_return response;
}

}  // namespace

HandlerResult begin_shape(ShapeCall call, Shape shape) {
  const ReadOptions options{.consistency = ReadConsistency::local,
                            .min_index = call.options.min_index,
                            .deadline = call.options.deadline,
                            .context = call.options.context};
  const Result<HistoryPage> head = co_await read_history(call.services, {}, options);
  if (!head) co_return fail(head);
  // Not history_off, because the client takes every 409 for must-refetch, and would never stop.
  if (const auto gap = find_gap(*head, shape.table.name, head->through))
    co_return fail(ErrorCode::malformed_request, gap->detail);
  call.options.min_index = head->through;
  if (call.request.wants_initial_rows) co_return co_await initial_rows(call, std::move(shape));
  HttpResponse response = first_response(call.request, shape, head->through);
  ShapeMessages messages(shape, false);
  messages.open(response.body);
  messages.up_to_date(response.body, head->through);
  messages.close(response.body);
  co_return response;
}

HandlerResult continue_shape(ShapeCall call, Shape shape) {
  if (!call.request.is_live) co_return co_await changes_response(call, std::move(shape), nullptr);
  Interest interest{.tables = {shape.table.name}, .matcher = RowMatcher(shape.where.equalities())};
  Result<std::unique_ptr<Subscription>> subscription = co_await Subscription::open(
      call.services, call.http, std::move(interest), call.request.offset->index - 1);
  if (!subscription) co_return fail(subscription);
  if (call.request.wants_events)
    co_return co_await events_response(call, std::move(shape), std::move(*subscription));
  co_return co_await changes_response(call, std::move(shape), subscription->get());
}

HttpResponse must_refetch(const ShapeCall& call, std::string_view digest) {
  const std::uint64_t index = call.services.database.applied_index();
  return {.status = 409,
          .headers = {{"Cache-Control", "no-store"},
                      {"electric-handle", make_handle(digest, index, call.request.handle)}},
          .body = R"([{"headers":{"control":"must-refetch"}}])"};
}

}  // namespace quorate
