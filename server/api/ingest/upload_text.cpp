#include "server/api/ingest/upload_text.hpp"

#include <utility>

#include "base/text/encodings.hpp"
#include "base/text/line_ends.hpp"

namespace quorate {

Result<TextDecoder> decoder_for(const HttpRequest& request) {
  return TextDecoder::create({.encoding = charset_of(request.headers.find("Content-Type")),
                              .option = EncodingOption::charset});
}

boost::asio::awaitable<Result<std::string>> UploadText::next() {
  std::string text;
  while (text.empty() && state_ && !has_ended_) {
    if (bytes_.empty()) {
      Result<std::string> bytes = co_await source_.next();
      if (!bytes) co_return bytes;
      bytes_ = std::move(*bytes);
    }
    has_ended_ = bytes_.empty();
    const std::size_t room = offset_ < options_.boundary ? options_.boundary - offset_ : SIZE_MAX;
    const std::string_view part = std::string_view(bytes_).substr(0, room);
    offset_ += part.size();
    if (offset_ > options_.max_bytes) {
      co_return fail(ErrorCode::limit_exceeded, "The body is larger than " +
                                                    std::to_string(options_.max_bytes) +
                                                    " bytes, the most for one transaction.");
    }
    state_ = has_ended_ ? decoder_.finish(text) : decoder_.decode(part, text);
    bytes_.erase(0, part.size());
    if (options_.joins_line_ends) join_line_ends(text);
  }
  if (text.empty() && !state_) co_return fail(state_);
  co_return text;
}

void UploadText::join_line_ends(std::string& text) {
  if (text.empty()) return;
  if (std::exchange(ends_with_return_, text.ends_with('\r')) && text.starts_with('\n'))
    text.erase(0, 1);
  if (text.contains('\r')) text = with_line_ends(text);
}

}  // namespace quorate
