#include "base/process/escaped_output.hpp"

#include <algorithm>
#include <iostream>

#include "base/text/utf8.hpp"
#include "base/util/hex.hpp"

namespace quorate {
namespace {

// Has no state, so threads share it as they do the standard buffers.
class EscapingBuffer final : public std::streambuf {
 public:
  explicit EscapingBuffer(std::streambuf& target) : target_(target) {}

  bool pass(std::string_view text) {
    // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): the size is passed
    return target_.sputn(text.data(), std::ssize(text)) == std::ssize(text);
  }

 private:
  std::streamsize xsputn(const char* text, std::streamsize size) override {
    return pass(with_controls_escaped({text, static_cast<std::size_t>(size)})) ? size : 0;
  }

  int_type overflow(int_type code) override {
    if (code == traits_type::eof()) return traits_type::not_eof(code);
    const char byte = traits_type::to_char_type(code);
    return xsputn(&byte, 1) == 1 ? code : traits_type::eof();
  }

  int sync() override { return target_.pubsync(); }

  std::streambuf& target_;
};

}  // namespace

bool is_obeyed(char32_t code) {
  return code < 0x20 || (code >= 0x7F && code < 0xA0) || (code >= 0x200E && code <= 0x200F) ||
         (code >= 0x2028 && code <= 0x202E) || (code >= 0x2066 && code <= 0x2069);
}

std::string with_controls_escaped(std::string_view text) {
  std::string out;
  while (true) {
    const std::string_view plain(
        text.begin(), std::ranges::find_if(text, [](char c) { return c < ' ' || c > '~'; }));
    out += plain;
    text.remove_prefix(plain.size());
    if (text.empty()) return out;
    // A terminal may take a byte that is no UTF-8 for the character of that number.
    const std::size_t bytes = std::max<std::size_t>(utf8_sequence_length(text), 1);
    char32_t code = static_cast<unsigned char>(text.front());
    if (bytes > 1) code &= 0xFFU >> (bytes + 1);
    for (const char c : text.substr(1, bytes - 1))
      code = code << 6U | (static_cast<unsigned char>(c) & 0x3FU);
    if (!is_obeyed(code) || code == '\t' || code == '\n' || text.starts_with("\r\n"))
      out += text.substr(0, bytes);
    else
      out += "\\u" + to_hex(std::string{static_cast<char>(code >> 8U), static_cast<char>(code)});
    text.remove_prefix(bytes);
  }
}

void escape_standard_streams() {
  // The streams are flushed after all destructors have run, so their buffers are never freed.
  static auto* const output = new EscapingBuffer(*std::cout.rdbuf());
  static auto* const errors = new EscapingBuffer(*std::cerr.rdbuf());
  std::cout.rdbuf(output);
  std::cerr.rdbuf(errors);
}

void redirect_errors(std::streambuf& target) {
  static auto* const errors = new EscapingBuffer(target);
  std::cerr.rdbuf(errors);
}

bool write_unescaped(std::ostream& stream, std::string_view text) {
  auto* const buffer = dynamic_cast<EscapingBuffer*>(stream.rdbuf());
  if (buffer == nullptr)
    stream << text;
  else if (!buffer->pass(text))
    stream.setstate(std::ios::badbit);
  return !stream.fail();
}

}  // namespace quorate
