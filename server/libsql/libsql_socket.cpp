#include "server/libsql/libsql_socket.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <exception>
#include <utility>

namespace quorate {
namespace {

using boost::asio::awaitable;

// Anybody can connect, so a connection gets little memory and time before it has logged in.
constexpr std::chrono::seconds kHelloTime{10};

LibsqlOutput begin_socket_response(std::int64_t id, std::string_view type) {
  LibsqlOutput out{.text = R"({"type":"response_ok","request_id":)"};
  out.text.append(std::to_string(id)).append(R"(,"response":{"type":)");
  append_json_string(out.text, type);
  return out;
}

}  // namespace

LibsqlSocket::LibsqlSocket(const ServedDatabase& served, const Application& application,
                           const HttpRequest& handshake, MessageChannel& channel,
                           const boost::asio::any_io_executor& strand)
    : served_(served),
      channel_(channel),
      strand_(strand),
      login_(served.process.authenticator, application, handshake),
      room_(strand),
      changed_(strand) {}

awaitable<void> LibsqlSocket::serve() {
  channel_.on_stop([this] {
    stop_by_ = deadline_after(kStopTime);
    changed_.notify();
  });
  spawn(read_messages(), readers_);
  while (!end_) {
    if (stop_by_ && served_.is_deleted())
      end({CloseCode::going_away, database_gone().message});
    else if (stop_by_ && (is_at_rest() || std::chrono::steady_clock::now() >= *stop_by_))
      end({CloseCode::going_away, "The server is stopping."});
    else
      co_await changed_.wait(stop_by_.value_or(Deadline::max()));
  }
  // Not after the others have finished: they may wait for the transaction of an idle stream.
  for (const auto& [id, lane] : std::exchange(lanes_, {}))
    enqueue(lane, {.id = {}, .type = {}, .request = {.kind = SocketRequest::Kind::close_stream}});
  while (runners_ != 0) co_await changed_.wait();
  co_await channel_.close(*end_);
  while (readers_ != 0) co_await changed_.wait();
  channel_.on_stop(nullptr);
}

bool LibsqlSocket::is_at_rest() const {
  const auto is_unfinished = [](const auto& lane) { return lane.second->stream.is_unfinished(); };
  return runners_ == 0 && std::ranges::none_of(lanes_, is_unfinished);
}

// The requests that were taken still get their responses, unless the client has left.
void LibsqlSocket::end(CloseReason reason) {
  if (reason.code == CloseCode::lost || reason.code == CloseCode::internal_error) login_.abandon();
  if (!end_) end_ = std::move(reason);
  room_.notify();
  changed_.notify();
}

void LibsqlSocket::spawn(awaitable<void> task, std::size_t& count) {
  ++count;
  boost::asio::co_spawn(strand_, std::move(task), [this, &count](const std::exception_ptr& thrown) {
    try {
      if (thrown) std::rethrow_exception(thrown);
    } catch (const std::exception& exception) {
      spdlog::error("a WebSocket ended by an unexpected error: {}", exception.what());
      end({CloseCode::internal_error, "Unexpected server error."});
    }
    --count;
    channel_.set_working(runners_ != 0);
    if (end_ || stop_by_) changed_.notify();
  });
}

awaitable<void> LibsqlSocket::read_messages() {
  const HttpLimits& limits = served_.limits.http;
  while (!end_) {
    if (queued_requests_ >= kMaxQueuedRequests || queued_bytes_ >= kMaxQueuedBytes) {
      co_await room_.wait();
      continue;
    }
    const bool is_known = login_.has_said_hello();
    auto message =
        co_await channel_.receive(is_known ? *limits.body_bytes : limits.header_bytes,
                                  is_known ? Deadline::max() : deadline_after(kHelloTime));
    if (message)
      co_await take_message(std::move(*message));
    else
      end(std::move(message.error()));
  }
}

awaitable<void> LibsqlSocket::take_message(MessageChannel::Message message) {
  // JavaScript sends 1e19 with all its digits.
  JsonLimits limits = served_.limits.json;
  limits.keeps_digits = true;
  Result<JsonValue> parsed = co_await read_body(message.text, limits);
  if (end_) co_return;
  if (!parsed) co_return end({CloseCode::invalid_data, parsed.error().message});
  const std::string type = libsql_type_of(*parsed);
  if (type == "hello") co_return co_await take_hello(*parsed);
  const auto* const id = find_member<std::int64_t>(*parsed, "request_id");
  JsonValue* const request = find_member(*parsed, "request");
  if (type != "request" || id == nullptr || request == nullptr) {
    co_return end({CloseCode::invalid_data,
                   R"(A message is a "hello", or a "request" with "request_id" and "request".)"});
  }
  if (!login_.has_said_hello())
    co_return end({CloseCode::policy_violation, "The first message must be a \"hello\"."});
  const std::string asked = libsql_type_of(*request);
  const Result<Taken> taken = take_request(
      *request, {.id = *id, .type = asked, .request = {}, .memory = std::move(message.memory)});
  if (end_ || (taken && *taken == Taken::queued)) co_return;
  const Result<void> done = taken ? Result<void>() : fail(taken);
  co_await respond(*id, done, begin_socket_response(*id, asked));
}

awaitable<void> LibsqlSocket::take_hello(JsonValue& message) {
  const std::string* const token = find_member<std::string>(message, "jwt");
  if (token == nullptr && find_member(message, "jwt") != nullptr)
    co_return end({CloseCode::invalid_data, "The \"jwt\" must be a string or null."});
  if (token != nullptr && token->size() > served_.limits.http.header_bytes)
    co_return end({CloseCode::invalid_data, "The \"jwt\" is too long."});
  const Result<void> known = co_await login_.hello(token);
  std::string text = known ? R"({"type":"hello_ok")" : R"({"type":"hello_error","error":)";
  if (!known) append_libsql_error(text, known.error());
  text += '}';
  if (!co_await channel_.send(text)) end({});
  if (!known) end({CloseCode::policy_violation, known.error().message});
}

void LibsqlSocket::enqueue(const std::shared_ptr<Lane>& lane, Job job) {
  ++queued_requests_;
  queued_bytes_ += job.bytes;
  lane->jobs.push_back(std::move(job));
  if (std::exchange(lane->is_running, true)) return;
  channel_.set_working(true);
  spawn(run_lane(lane), runners_);
}

// Waits until each response is sent, so a client that reads none has at most one for each stream.
awaitable<void> LibsqlSocket::run_lane(std::shared_ptr<Lane> lane) {
  while (!lane->jobs.empty()) {
    Job job = std::move(lane->jobs.front());
    lane->jobs.pop_front();
    if (!login_.is_abandoned() || job.request.kind == SocketRequest::Kind::close_stream) {
      LibsqlOutput out = begin_socket_response(job.id.value_or(0), job.type);
      const Result<void> done = co_await lane->stream.answer(std::move(job.request), out);
      job.memory.release();
      if (job.id) co_await respond(*job.id, done, std::move(out));
    }
    --queued_requests_;
    queued_bytes_ -= job.bytes;
    room_.notify();
  }
  lane->is_running = false;
}

awaitable<void> LibsqlSocket::respond(std::int64_t id, Result<void> done, LibsqlOutput out) {
  if (done) {
    out.text += "}}";
  } else {
    out = {.text = R"({"type":"response_error","request_id":)" + std::to_string(id)};
    out.text += ",\"error\":";
    append_libsql_error(out.text, done.error());
    out.text += '}';
  }
  if (!co_await channel_.send(out.text)) end({});
}

}  // namespace quorate
