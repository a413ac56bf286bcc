// Reads an upload as UTF-8, from the encoding that its Content-Type names.
#pragma once

#include <cstddef>
#include <limits>
#include <string>

#include "base/text/text_decoder.hpp"
#include "server/http/body_source.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// Error: malformed_request, if the Content-Type names an unknown charset.
Result<TextDecoder> decoder_for(const HttpRequest& request);

// Runs on the connection's strand.
class UploadText final : public BodySource {
 public:
  struct Options {
    // Every kind of line end becomes a line feed.
    bool joins_line_ends = false;
    // No chunk reaches across this offset in the upload.
    std::size_t boundary = 0;
    // Above it, next() fails with limit_exceeded.
    std::size_t max_bytes = std::numeric_limits<std::size_t>::max();
  };

  // The source must outlive this object.
  UploadText(BodySource& source, TextDecoder decoder, Options options)
      : source_(source), decoder_(std::move(decoder)), options_(options) {}

  // The text before an invalid byte is returned first, and then the decoder's error.
  boost::asio::awaitable<Result<std::string>> next() override;
  bool is_ready() override { return !bytes_.empty() || !state_ || source_.is_ready(); }
  void end_on_stop() override { source_.end_on_stop(); }

  // How many bytes of the upload were decoded.
  std::size_t offset() const { return offset_; }
  bool is_invalid() const { return !state_; }
  const std::string& encoding() const { return decoder_.encoding(); }

 private:
  void join_line_ends(std::string& text);

  BodySource& source_;
  TextDecoder decoder_;
  Options options_;
  // Received, but not decoded yet.
  std::string bytes_;
  std::size_t offset_ = 0;
  bool has_ended_ = false;
  bool ends_with_return_ = false;
  Result<void> state_;
};

}  // namespace quorate
