// What a request on a WebSocket does when it arrives. Ids and stored SQL change at once, so each
// request sees them as the messages before it have left them, however long it waits for its stream.
#include <utility>

#include "server/libsql/libsql_socket.hpp"

namespace quorate {

Result<LibsqlSocket::Taken> LibsqlSocket::take_request(JsonValue& request, Job job) {
  const std::string& type = job.type;
  if (type == "open_stream") return open_stream(request);
  if (type == "close_stream") return close_stream(request, std::move(job));
  if (type == "store_sql" || type == "close_sql") return change_stored_sql(request, type);
  if (type == "fetch_cursor" || type == "close_cursor") return use_cursor(request, std::move(job));
  return use_stream(request, std::move(job));
}

// For a client that has lost track of its ids: its later requests could reach the wrong one.
std::unexpected<Error> LibsqlSocket::violation(std::string text) {
  end({CloseCode::policy_violation, text});
  return fail(ErrorCode::malformed_request, std::move(text));
}

Result<LibsqlSocket::Taken> LibsqlSocket::open_stream(JsonValue& request) {
  const Result<std::int64_t> id = need_libsql_id(request, "stream_id");
  if (!id) return fail(id);
  if (lanes_.contains(*id)) return violation("Stream " + std::to_string(*id) + " is already open.");
  if (lanes_.size() >= kMaxStreams) {
    return fail(ErrorCode::overloaded,
                "A connection has at most " + std::to_string(kMaxStreams) + " open streams.");
  }
  lanes_.emplace(*id, std::make_shared<Lane>(SocketStream(served_, login_)));
  return Taken::done;
}

Result<LibsqlSocket::Taken> LibsqlSocket::close_stream(JsonValue& request, Job job) {
  const Result<std::int64_t> id = need_libsql_id(request, "stream_id");
  if (!id) return fail(id);
  const auto closed = lanes_.extract(*id);
  // Clients also close a stream that has failed to open.
  if (!closed) return Taken::done;
  const std::shared_ptr<Lane>& lane = closed.mapped();
  if (lane->cursor_id) cursors_.erase(*lane->cursor_id);
  job.request.kind = SocketRequest::Kind::close_stream;
  enqueue(lane, std::move(job));
  return Taken::queued;
}

Result<LibsqlSocket::Taken> LibsqlSocket::change_stored_sql(JsonValue& request,
                                                            const std::string& type) {
  const Result<std::int64_t> id = need_libsql_id(request, "sql_id");
  if (!id) return fail(id);
  if (type == "store_sql" && stored_.contains(*id))
    return violation("SQL text " + std::to_string(*id) + " is already stored.");
  const Result<void> done =
      type == "store_sql" ? store_.store(request, served_.limits.core) : store_.close(request);
  if (!done) return fail(done);
  return Taken::done;
}

Result<LibsqlSocket::Taken> LibsqlSocket::use_stream(JsonValue& request, Job job) {
  const bool opens_cursor = job.type == "open_cursor";
  const std::string_view type = opens_cursor ? std::string_view("batch") : job.type;
  Result<LibsqlRequest> work = decode_libsql_request(type, request, stored_, served_.access);
  if (!work) return fail(work);
  const Result<std::int64_t> id = need_libsql_id(request, "stream_id");
  if (!id) return fail(id);
  const auto found = lanes_.find(*id);
  if (found == lanes_.end())
    return fail(ErrorCode::malformed_request, "Stream " + std::to_string(*id) + " is not open.");
  const std::shared_ptr<Lane>& lane = found->second;
  job.bytes = work->bytes();
  if (!job.memory.grow_to(job.bytes))
    return fail(ErrorCode::overloaded, "Other requests take up the memory. Retry after 1 s.");
  if (opens_cursor) {
    const Result<std::int64_t> cursor_id = need_libsql_id(request, "cursor_id");
    if (!cursor_id) return fail(cursor_id);
    if (lane->cursor_id)
      return violation("Stream " + std::to_string(*id) + " already has an open cursor.");
    if (!cursors_.emplace(*cursor_id, lane).second)
      return violation("Cursor " + std::to_string(*cursor_id) + " is already open.");
    lane->cursor_id = *cursor_id;
    job.request.kind = SocketRequest::Kind::open_cursor;
  }
  job.request.work = std::move(*work);
  enqueue(lane, std::move(job));
  return Taken::queued;
}

Result<LibsqlSocket::Taken> LibsqlSocket::use_cursor(JsonValue& request, Job job) {
  const Result<std::int64_t> id = need_libsql_id(request, "cursor_id");
  if (!id) return fail(id);
  const bool closes = job.type == "close_cursor";
  const auto found = cursors_.find(*id);
  if (found == cursors_.end() && closes) return Taken::done;
  if (found == cursors_.end())
    return fail(ErrorCode::malformed_request, "Cursor " + std::to_string(*id) + " is not open.");
  const std::shared_ptr<Lane> lane = found->second;
  if (closes) {
    cursors_.erase(found);
    lane->cursor_id.reset();
    job.request.kind = SocketRequest::Kind::close_cursor;
  } else {
    const auto* const count = find_member<std::int64_t>(request, "max_count");
    if (count == nullptr || *count < 0)
      return fail(ErrorCode::malformed_request, "\"max_count\" must be a number of entries.");
    job.request.kind = SocketRequest::Kind::fetch_cursor;
    job.request.max_entries = static_cast<std::size_t>(*count);
  }
  enqueue(lane, std::move(job));
  return Taken::queued;
}

}  // namespace quorate
