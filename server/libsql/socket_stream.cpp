#include "server/libsql/socket_stream.hpp"

#include <utility>

namespace quorate {

using boost::asio::awaitable;

awaitable<Result<void>> SocketStream::answer(SocketRequest request, LibsqlOutput& out) {
  using Kind = SocketRequest::Kind;
  if (request.kind == Kind::close_stream) close();
  if (request.kind == Kind::close_cursor) close_cursor();
  if (request.kind == Kind::close_stream || request.kind == Kind::close_cursor)
    co_return Result<void>();
  if (failure_) co_return fail(*failure_);
  if (request.kind == Kind::fetch_cursor) co_return co_await fetch(request.max_entries, out);
  if (cursor_)
    co_return fail(ErrorCode::malformed_request, "The stream has an open cursor. Close it first.");

  const auto began = std::chrono::steady_clock::now();
  HttpRequest next;
  if (auto admitted = co_await login_.admit(next); !admitted) co_return admitted;
  admitted_ = std::move(next);
  const Result<void> done = co_await run(std::move(request), out);
  login_.note(admitted_, began);
  if (!cursor_) admitted_.slot.reset();
  co_return done;
}

awaitable<Result<void>> SocketStream::run(SocketRequest request, LibsqlOutput& out) {
  LibsqlCall call(served_, admitted_);
  if (!baton_.empty()) {
    if (auto resumed = call.session.resume(baton_); !resumed) co_return resumed;
  }
  Result<void> done;
  if (request.kind == SocketRequest::Kind::open_cursor) {
    cursor_.emplace(
        co_await run_libsql_batch(call, std::move(request.work.steps), LongResults::streamed),
        IntegerStyle::string, infinity_style_of(admitted_));
  } else {
    done = co_await answer_libsql_request(call, std::move(request.work), out);
  }
  const Result<void> kept = keep_state(call.session);
  if (kept) co_return done;
  // With the baton from before, a COMMIT would leave out what this request has done.
  failure_ = Error{.code = ErrorCode::limit_exceeded,
                   .message = "The stream has ended. " + kept.error().message};
  close();
  co_return fail(failure_->code, failure_->message, Outcome::unknown);
}

Result<void> SocketStream::keep_state(StreamSession& session) {
  Result<std::string> baton = session.baton();
  if (!baton) return fail(baton);
  if (!baton_memory_.grow_to(baton->size()))
    return fail(ErrorCode::overloaded, "Others take up the memory for its transaction.");
  baton_memory_.shrink_to(baton->size());
  baton_ = std::move(*baton);
  is_in_transaction_ = session.state().is_in_transaction;
  return {};
}

awaitable<Result<void>> SocketStream::fetch(std::size_t max_entries, LibsqlOutput& out) {
  if (!cursor_) co_return fail(ErrorCode::malformed_request, "The cursor has failed to open.");
  if (auto known = co_await login_.check_again(admitted_); !known) co_return known;
  out.text += ",\"entries\":[";
  co_await cursor_->fetch(out.text, max_entries, ',');
  if (out.text.back() == ',') out.text.pop_back();
  out.text.append("],\"done\":").append(cursor_->is_done() ? "true" : "false");
  // An error in place of these entries would leave a gap that the client cannot see.
  [[maybe_unused]] const Result<void> held = out.hold();
  co_return Result<void>();
}

void SocketStream::close_cursor() {
  cursor_.reset();
  admitted_.slot.reset();
}

// Every stream ends here, also if its client has left. An open transaction releases its lock.
void SocketStream::close() {
  close_cursor();
  if (is_in_transaction_) {
    LibsqlCall last(served_, admitted_);
    if (last.session.resume(baton_)) last.session.end();
  }
  baton_ = std::string();
  baton_memory_.release();
  is_in_transaction_ = false;
}

}  // namespace quorate
