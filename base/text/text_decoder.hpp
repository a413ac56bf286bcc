// Turns UTF-8, or text in the encoding that the user names, into valid UTF-8 without a byte order
// mark or NULs, chunk by chunk and in constant memory. Nothing is guessed or replaced, and line
// ends stay as they are.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "base/util/error.hpp"

namespace quorate {

// How the user can name an encoding, for the advice in messages.
enum class EncodingOption {
  // There is no way: the text has to be saved as UTF-8.
  none,
  // --encoding NAME
  flag,
  // charset=NAME in Content-Type
  charset,
};

struct TextOptions {
  // As the user wrote it; empty for UTF-8.
  std::string encoding = {};
  EncodingOption option = EncodingOption::none;
};

// For one text and one thread at a time. All errors are malformed_request.
class TextDecoder {
 public:
  // Error: the encoding is unknown.
  static Result<TextDecoder> create(const TextOptions& options);

  // Appends whole characters to `out`. Chunks may end anywhere. Errors: the text has an invalid
  // byte or a NUL, or its byte order mark contradicts the encoding. The message names the line and
  // the option. `out` then ends before that byte, and the decoder must not be used again.
  Result<void> decode(std::string_view bytes, std::string& out);
  // Appends what was held back. Errors: as above, or the text ends within a character.
  Result<void> finish(std::string& out);

  const std::string& encoding() const { return encoding_; }

 private:
  struct CloseConverter {
    void operator()(void* converter) const;
  };

  TextDecoder() = default;
  Result<void> check_mark() const;
  Result<void> convert_held(bool is_last, std::string& out);
  void note_output(std::string& out, std::size_t begin);
  std::unexpected<Error> refuse_line(const std::string& fault) const;

  std::string encoding_;
  EncodingOption option_ = EncodingOption::none;
  // An iconv_t; null for UTF-8.
  std::unique_ptr<void, CloseConverter> converter_;
  // Bytes that are not decoded yet.
  std::string held_;
  std::size_t line_ = 1;
  bool has_started_ = false;
  bool has_output_ = false;
  bool ends_with_cr_ = false;
};

// Decodes a whole text.
Result<std::string> decode_text(std::string_view bytes, const TextOptions& options = {});

}  // namespace quorate
