// The body of POST /v1/scripts as UTF-8, whether it has arrived whole or is an upload.
//
// Runs on the connection's strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <utility>

#include "base/text/text_decoder.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

class ScriptText {
 public:
  // The request must outlive it. Error: malformed_request, for an unknown charset.
  static Result<ScriptText> open(const HttpRequest& request);

  // Appends the next piece. Errors: malformed_request, and those of the upload.
  boost::asio::awaitable<Result<void>> read(std::string& out);
  bool is_over() const { return is_over_; }

 private:
  ScriptText(const HttpRequest& request, TextDecoder decoder)
      : request_(&request), decoder_(std::move(decoder)) {}

  const HttpRequest* request_;
  TextDecoder decoder_;
  bool is_over_ = false;
};

}  // namespace quorate
