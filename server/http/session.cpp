#include "server/http/session.hpp"

#include <spdlog/spdlog.h>

#include <boost/asio/dispatch.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "server/http/connection_registry.hpp"
#include "server/http/web_socket_session.hpp"

namespace quorate {

namespace asio = boost::asio;

Session::Session(ConnectionSocket socket, std::shared_ptr<FairLoop::Seat> seat,
                 SessionContext& context)
    : context_(context),
      connection_(std::make_shared<ClientConnection>(std::move(socket), std::move(seat), context,
                                                     request_)) {}

asio::awaitable<void> Session::serve(bool is_refused) {
  const std::shared_ptr<Session> self = shared_from_this();
  ++context_.application.connections();
  try {
    const bool can_talk = !context_.tls || co_await connection_->begin_tls(request_);
    if (can_talk && is_refused) co_await refuse();
    if (can_talk && !is_refused) co_await serve_requests();
    connection_->end_tls();
  } catch (const std::exception& exception) {
    spdlog::error("a connection ended by an unexpected error: {}", exception.what());
  }
  --context_.application.connections();
  connection_->abort();
}

HttpResponse Session::too_many_connections() {
  const std::string detail = "This server has " +
                             std::to_string(context_.options.limits.connections) +
                             " connections open already.";
  return context_.application.reject(request_, HttpProblem::too_many_connections, detail);
}

bool Session::may_serve_as_extra() {
  connection_->note_tenant(context_.application.tenant_of(request_));
  return context_.connections.may_serve(shared_from_this());
}

asio::awaitable<void> Session::refuse() {
  const HttpResponse response = too_many_connections();
  const bool sent = co_await writer_.send(response, false);
  if (sent) co_await connection_->linger();
}

void Session::finish_soon() {
  asio::dispatch(connection_->strand(), [own = connection_] { own->finish_soon(); });
}

void Session::abort() {
  asio::dispatch(connection_->strand(), [own = connection_] { own->abort(); });
}

asio::awaitable<void> Session::serve_requests() {
  bool keep_alive = true;
  while (keep_alive) {
    const auto received = co_await reader_.receive();
    if (received == RequestReader::Received::closed) co_return;
    const auto began = std::chrono::steady_clock::now();
    HttpResponse response;
    if (received == RequestReader::Received::rejected) {
      response = std::move(*reader_.rejection());
    } else if (is_extra_ && !may_serve_as_extra()) {
      response = too_many_connections();
    } else {
      request_.context.is_abandoned = connection_->is_abandoned();
      response = co_await context_.application.handle(request_);
      // Reading the upload failed, which takes precedence over the handler's response.
      if (reader_.rejection()) response = std::move(*reader_.rejection());
      // Neither a probe nor a failed login takes the place of another client.
      if (is_extra_ && connection_->seat().tenant != kNoTenant && !response.problem)
        context_.connections.trade_places(shared_from_this());
    }
    context_.application.audit(request_, response);
    // The body is no longer needed. Free it now, so that a client that reads its response slowly
    // does not hold memory that others need. An upload may go on while the response is sent.
    reader_.drop_body();
    const bool has_end = request_.http_1_1 || !response.stream;
    // While the rest of an upload is still to come, the response goes on, too.
    const bool is_at_end = reader_.is_done() || (request_.upload && response.stream);
    keep_alive =
        request_.keep_alive && has_end && !response.close && !context_.stopping && is_at_end;
    connection_->ends() = std::move(response.ends);
    const std::stop_callback on_end(connection_->ends(), [this] { finish_soon(); });
    ResponseEnd sent = ResponseEnd::failed;
    const bool is_web_socket = response.web_socket || response.conversation;
    std::uint64_t message_bytes = 0;
    if (is_web_socket) {
      keep_alive = false;
      const bool is_whole =
          co_await serve_web_socket(*connection_, request_, response, message_bytes);
      sent = is_whole ? ResponseEnd::whole : ResponseEnd::failed;
    } else if (response.stream && request_.method != HttpMethod::head) {
      sent = co_await writer_.send_stream(response, keep_alive);
    } else {
      const bool sent_all = co_await writer_.send(response, keep_alive);
      if (sent_all) sent = ResponseEnd::whole;
    }
    const auto duration = std::chrono::duration_cast<std::chrono::microseconds>(
        std::chrono::steady_clock::now() - began);
    context_.application.note({.request = request_,
                               .response = response,
                               .duration = duration,
                               .bytes = is_web_socket ? message_bytes : writer_.sent_bytes(),
                               .is_whole = sent == ResponseEnd::whole});
    if (sent == ResponseEnd::failed) co_return;
    // The body may hold what others need, and the client may take long to close the connection.
    response.stream.reset();
    keep_alive = keep_alive && !connection_->ends().stop_requested();
    if (sent == ResponseEnd::cut || (keep_alive && !reader_.is_done()))
      co_return co_await connection_->linger();
    // A client that sends its requests ahead must not keep the thread from other connections.
    if (connection_->input().size() != 0) co_await asio::post(asio::use_awaitable);
  }
  if (reader_.rejection() || !reader_.is_done() || !connection_->is_quiet())
    co_await connection_->linger();
}

}  // namespace quorate
