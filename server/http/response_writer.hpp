// Sends the responses of one connection. Runs on its strand.
#pragma once

#include <cstdint>
#include <string>

#include "server/http/request_reader.hpp"

namespace quorate {

// `cut` means that everything available was sent, but not the end of the body.
enum class ResponseEnd { whole, cut, failed };

class ResponseWriter {
 public:
  // All must outlive it.
  ResponseWriter(ClientConnection& connection, RequestReader& reader, HttpRequest& request)
      : connection_(connection),
        options_(connection.context().options),
        reader_(reader),
        request_(request) {}

  // Returns false if it has failed.
  boost::asio::awaitable<bool> send(const HttpResponse& response, bool keep_alive);
  // Sends one chunk at a time and reads no further before the client has taken it.
  boost::asio::awaitable<ResponseEnd> send_stream(const HttpResponse& response, bool keep_alive);
  // Of the latest response.
  std::uint64_t sent_bytes() const { return sent_bytes_; }

 private:
  bool must_hold_response() const;
  boost::asio::awaitable<BodyStream::Progress> hold_response(BodyStream& body, std::string& held,
                                                             MemoryShare& memory);

  ClientConnection& connection_;
  const HttpOptions& options_;
  RequestReader& reader_;
  HttpRequest& request_;
  // Head of the response being sent.
  std::string head_;
  std::uint64_t sent_bytes_ = 0;
};

}  // namespace quorate
