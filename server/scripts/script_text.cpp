#include "server/scripts/script_text.hpp"

#include "server/api/ingest/upload_text.hpp"

namespace quorate {

Result<ScriptText> ScriptText::open(const HttpRequest& request) {
  Result<TextDecoder> decoder = decoder_for(request);
  if (!decoder) return fail(decoder);
  return ScriptText(request, std::move(*decoder));
}

boost::asio::awaitable<Result<void>> ScriptText::read(std::string& out) {
  Result<std::string> chunk = std::string();
  if (request_->upload != nullptr) chunk = co_await request_->upload->next();
  if (!chunk) co_return fail(chunk);
  is_over_ = chunk->empty();
  Result<void> decoded =
      decoder_.decode(request_->upload == nullptr ? request_->body : *chunk, out);
  if (decoded && is_over_) decoded = decoder_.finish(out);
  co_return decoded;
}

}  // namespace quorate
