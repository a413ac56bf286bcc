// Reads the requests of one connection. While the handler of an upload runs, it is that upload's
// source. Runs on the connection's strand.
#pragma once

#include <optional>
#include <string>

#include "server/http/client_connection.hpp"
#include "server/http/request_parser.hpp"

namespace quorate {

class RequestReader final : public ReadAhead, private BodySource {
 public:
  // `rejected` means that rejection() is the response.
  enum class Received { request, rejected, closed };

  // Both must outlive it.
  RequestReader(ClientConnection& connection, HttpRequest& request)
      : connection_(connection),
        context_(connection.context()),
        input_(connection.input()),
        request_(request),
        body_share_(context_.body_budget) {}

  // Reads until a request can be handled or has been rejected, or the connection is closed.
  boost::asio::awaitable<Received> receive();
  // Also set if reading an upload has failed.
  std::optional<HttpResponse>& rejection() { return rejection_; }
  // Whether the whole request has been read.
  bool is_done() const { return parser_->is_done(); }
  // Frees the body, unless it is an upload.
  void drop_body();

  bool is_uploading() const {
    return request_.upload != nullptr && !is_done() && !is_upload_stopped_;
  }
  // The response begins, and so the rest of the upload will not come.
  void stop_upload() { is_upload_stopped_ = true; }

  bool may_read_ahead() const override;
  boost::asio::awaitable<bool> read_ahead() override;

 private:
  using Phase = ClientConnection::Phase;

  boost::asio::awaitable<Result<std::string>> next() override;
  bool is_ready() override;
  void end_on_stop() override { connection_.end_on_stop(); }

  boost::asio::awaitable<Received> receive_more();
  std::optional<Received> parse_buffered();
  boost::asio::awaitable<bool> send_continue();
  Received reject(RequestParser::Failure failure);

  ClientConnection& connection_;
  SessionContext& context_;
  boost::beast::flat_buffer& input_;
  HttpRequest& request_;
  MemoryShare body_share_;
  std::optional<RequestParser> parser_;
  std::optional<HttpResponse> rejection_;
  bool continue_sent_ = false;
  bool is_upload_stopped_ = false;
};

}  // namespace quorate
