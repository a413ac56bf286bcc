// GET /v1/shape
#include <utility>

#include "base/util/error_reason.hpp"
#include "base/util/unix_time.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/api/served_database.hpp"
#include "server/history/database_marks.hpp"
#include "server/history/feeds/current_rows.hpp"
#include "server/history/feeds/feed_services.hpp"
#include "server/history/position_stamp.hpp"
#include "server/history/shapes/shape_follower.hpp"
#include "server/history/shapes/shape_handlers.hpp"

namespace quorate {
namespace {

using FollowerStep = ShapeFollower::Step;

// The initial rows, as one array.
class InitialRowsBody final : public CountedBody {
 public:
  InitialRowsBody(const ShapeCall& call, Shape shape, std::unique_ptr<CurrentRows> rows)
      : CountedBody(call.feeds, call.http, nullptr),
        shape_(std::move(shape)),
        rows_(std::move(rows)) {
    messages_.open(text().own);
  }

  // Appends the next rows. Returns true if they were the last.
  boost::asio::awaitable<Result<bool>> read() {
    const auto render = [this](const CurrentRows::Part& part, std::string& out) {
      for (const RowImage& row : part.rows) {
        if (exact_) exact_ = check_exact(shape_, row);
        if (exact_) messages_.initial_row(out, row);
      }
    };
    const Result<void> appended = co_await rows_->append_next(text(), render);
    if (!appended) co_return fail(appended);
    if (!exact_) co_return fail(exact_);
    if (!rows_->is_done()) co_return false;
    messages_.snapshot_end(text().own, rows_->index());
    messages_.up_to_date(text().own, rows_->index());
    messages_.close(text().own);
    co_return true;
  }

 private:
  boost::asio::awaitable<Progress> produce() override {
    const Result<bool> is_done = co_await read();
    if (!is_done) co_return cut(problem_of(is_done.error(), request()).error());
    co_return *is_done ? Progress::end : Progress::more;
  }

  const Shape shape_;
  const std::unique_ptr<CurrentRows> rows_;
  ShapeMessages messages_{shape_, false};
  Result<void> exact_;
};

// 409, which tells the client to drop its rows and begin again.
HttpResponse must_refetch(const ShapeCall& call, std::string_view digest) {
  const std::uint64_t index = call.feeds.access.database.applied_index();
  return {.status = 409,
          .headers = {{"Cache-Control", "no-store"},
                      {"electric-handle", make_handle(digest, index, call.request.handle)}},
          .body = R"([{"headers":{"control":"must-refetch"}}])"};
}

// Returns the handle that goes with an offset. `handle` has been checked, if it has a stamp.
RowAnswer<std::string> stamp_handle(const DatabaseAccess& access, std::string handle,
                                    HistoryPlace offset) {
  const std::uint64_t index = seen_index(offset);
  if (const auto former = stamp_of(handle); former && former->index == index) co_return handle;
  Result<std::string> mark = feed_mark(access);
  if (mark) mark = co_await read_stamped_mark(access, *mark, index);
  if (!mark) co_return fail(mark);
  co_return with_stamp(handle, {.index = index, .mark = std::move(*mark)});
}

// Whether the client has followed transactions that were lost when the files were put back.
RowAnswer<bool> is_of_lost_writes(const ShapeCall& call) {
  const std::optional<HandleStamp> stamp = stamp_of(call.request.handle);
  if (!stamp) co_return false;
  const ReadOptions options{.consistency = ReadConsistency::local,
                            .min_index = call.options.min_index,
                            .deadline = call.options.deadline};
  const Result<HistoryPage> head = co_await read_history(call.feeds.access, {}, options);
  if (!head) co_return fail(head);
  const Result<bool> is_own =
      co_await is_own_mark(call.feeds.access, *head, stamp->mark, stamp->index);
  if (!is_own) co_return is_own;
  co_return !*is_own;
}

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

RowAnswer<HttpResponse> first_response(const ShapeCall& call, const Shape& shape,
                                       std::uint64_t index) {
  const HistoryPlace offset = HistoryPlace::after(index);
  const std::string plain = make_handle(shape.digest, index, call.request.expired_handle);
  Result<std::string> handle = co_await stamp_handle(call.feeds.access, plain, offset);
  if (!handle) co_return fail(handle);
  co_return messages_response(call.request, shape, std::move(*handle), offset, true);
}

HandlerResult initial_rows(ShapeCall call, Shape shape) {
  std::vector<HistoryTable> tables{shape.table};
  Result<std::unique_ptr<CurrentRows>> rows = co_await CurrentRows::open(
      call.feeds, call.http, call.options, std::move(tables), shape_query(shape));
  if (!rows) co_return fail(rows);
  Result<HttpResponse> response = co_await first_response(call, shape, (*rows)->index());
  if (!response) co_return response;
  auto body = std::make_unique<InitialRowsBody>(call, std::move(shape), std::move(*rows));
  const Result<bool> is_done = co_await body->read();
  if (!is_done) co_return fail(is_done);
  if (!*is_done && !call.http.http_1_1)
    co_return needs_http_1_1(call.http, "A large shape needs HTTP/1.1.");
  CountedBody::attach(std::move(body), *is_done, *response);
  co_return response;
}

HandlerResult changes_response(ShapeCall call, Shape shape,
                               std::unique_ptr<Subscription> subscription) {
  auto follower = std::make_unique<ShapeFollower>(call, std::move(shape), std::move(subscription));
  OrProblem<FollowerStep> step = co_await follower->poll();
  if (!step) co_return std::move(step.error());
  if (*step == FollowerStep::stopped) co_return must_refetch(call, follower->shape().digest);
  Result<std::string> handle =
      co_await stamp_handle(call.feeds.access, call.request.handle, follower->offset());
  if (!handle) co_return fail(handle);
  HttpResponse response = messages_response(call.request, follower->shape(), std::move(*handle),
                                            follower->offset(), *step == FollowerStep::caught_up);
  CountedBody::attach(std::move(follower), true, response);
  co_return response;
}

// A stream that meets a reason to refetch just ends, and the client comes back with the offset
// before it. That request must get the 409, so it looks ahead before it begins.
HandlerResult events_response(ShapeCall call, Shape shape,
                              std::unique_ptr<Subscription> subscription) {
  if (!call.http.http_1_1) co_return needs_http_1_1(call.http, "Events need HTTP/1.1.");
  const HistoryPlace offset = *call.request.offset;
  ShapeFollower scout(call, shape, nullptr);
  OrProblem<FollowerStep> step = co_await scout.look_ahead(call.options.deadline);
  if (!step) co_return std::move(step.error());
  if (*step == FollowerStep::stopped) co_return must_refetch(call, shape.digest);
  Result<std::string> handle =
      co_await stamp_handle(call.feeds.access, call.request.handle, offset);
  if (!handle) co_return fail(handle);
  auto follower = std::make_unique<ShapeFollower>(call, std::move(shape), std::move(subscription));
  HttpResponse response = event_stream_response(std::move(follower), offset.index - 1);
  add_shape_headers(response, call.request, scout.shape(), std::move(*handle), offset);
  co_return response;
}

// For a client without an offset: the initial rows, if it wants them, and a handle.
HandlerResult begin_shape(ShapeCall call, Shape shape) {
  const ReadOptions options{.consistency = ReadConsistency::local,
                            .min_index = call.options.min_index,
                            .deadline = call.options.deadline,
                            .context = call.options.context};
  const Result<HistoryPage> head = co_await read_history(call.feeds.access, {}, options);
  if (!head) co_return fail(head);
  // Not history_off, because the client takes every 409 for must-refetch, and would never stop.
  if (const auto gap = find_gap(*head, shape.table.name, head->through))
    co_return fail(ErrorCode::malformed_request, gap->detail);
  call.options.min_index = head->through;
  if (call.request.wants_initial_rows) co_return co_await initial_rows(call, std::move(shape));
  Result<HttpResponse> response = co_await first_response(call, shape, head->through);
  if (!response) co_return response;
  ShapeMessages messages(shape, false);
  messages.open(response->body);
  messages.up_to_date(response->body, head->through);
  messages.close(response->body);
  co_return response;
}

// For a client with an offset: the changes after it.
HandlerResult continue_shape(ShapeCall call, Shape shape) {
  if (!call.request.is_live) co_return co_await changes_response(call, std::move(shape), nullptr);
  Interest interest{.tables = {shape.table.name}, .matcher = RowMatcher(shape.where.equalities())};
  Result<std::unique_ptr<Subscription>> subscription = co_await Subscription::open(
      call.feeds.hub, call.http, std::move(interest), call.request.offset->index - 1);
  if (!subscription) co_return fail(subscription);
  if (call.request.wants_events)
    co_return co_await events_response(call, std::move(shape), std::move(*subscription));
  co_return co_await changes_response(call, std::move(shape), std::move(*subscription));
}

// A live request asks the leader only if its offset is beyond this node. That tells a node that
// lags from an offset that the cluster has never had.
RowOptions shape_read_options(const DatabaseAccess& access, const HttpRequest& http,
                              const ShapeRequest& request) {
  RowOptions options{.deadline = deadline_after(access.limits.default_timeout),
                     .context = http.context};
  if (request.is_live && seen_index(*request.offset) <= access.database.applied_index()) {
    options.consistency = ReadConsistency::local;
    options.min_index = seen_index(*request.offset);
  }
  return options;
}

RowAnswer<Shape> find_shape(ShapeCall& call) {
  const Result<RowTable> table =
      co_await find_row_table(call.feeds.access, call.options, call.request.table);
  if (!table) co_return fail(table);
  Result<HistoryTable> stored =
      co_await stored_columns(call.feeds.access, call.options, table->description);
  if (!stored) co_return fail(stored);
  const Result<std::string> identity = history_identity(call.feeds.access);
  if (!identity) co_return fail(identity);
  co_return define_shape(call.request, table->description, std::move(*stored), *identity);
}

}  // namespace

HandlerResult get_shape(const ServedDatabase& served, const HttpRequest& request) {
  if (auto supported = check_history_engine(served.access.dialect); !supported)
    co_return fail(supported);
  const Result<ShapeRequest> asked = decode_shape_request(request);
  if (!asked) co_return fail(asked);
  ShapeCall call{.feeds = *served.feeds,
                 .http = request,
                 .request = *asked,
                 .options = shape_read_options(served.access, request, *asked)};
  Result<Shape> shape = co_await find_shape(call);
  if (!shape) {
    // The client drops its rows first, and then learns why.
    const ErrorCode code = shape.error().code;
    const bool lacks_table = (code == ErrorCode::not_found || code == ErrorCode::not_a_table) &&
                             shape.error().reason != ErrorReason::unknown_database;
    if (asked->offset && lacks_table) co_return must_refetch(call, "gone");
    co_return fail(shape);
  }
  if (!asked->offset) co_return co_await begin_shape(call, std::move(*shape));
  const bool is_valid = is_handle_of(*shape, asked->handle) &&
                        asked->handle != asked->expired_handle &&
                        seen_index(*asked->offset) <= call.options.min_index;
  if (!is_valid) co_return must_refetch(call, shape->digest);
  const Result<bool> is_lost = co_await is_of_lost_writes(call);
  if (!is_lost) co_return fail(is_lost);
  if (*is_lost) co_return must_refetch(call, shape->digest);
  co_return co_await continue_shape(call, std::move(*shape));
}

}  // namespace quorate
