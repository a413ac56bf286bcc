#include "base/text/text_decoder.hpp"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>

#include "base/text/encodings.hpp"
#include "base/text/line_ends.hpp"
#include "base/text/utf8.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxCharacterBytes = 4;
constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";
constexpr std::string_view kUtf32BigMark("\0\0\xFE\xFF", 4);

std::unexpected<Error> unknown_encoding(std::string_view name) {
  std::string shown(name.substr(0, 40));
  std::ranges::replace_if(shown, [](char c) { return c < ' ' || c > '~'; }, '?');
  return fail(ErrorCode::malformed_request,
              "The encoding \"" + shown +
                  "\" is not supported. Use a name such as utf-8, utf-16le, windows-1252, "
                  "iso-8859-2, macintosh or shift_jis.");
}

// Returns how many bytes were converted. Null bytes ask for what the converter has held back.
std::size_t run_iconv(iconv_t converter, char* bytes, std::size_t size, std::string& out) {
  std::array<char, 8192> buffer;
  std::size_t left = size;
  for (bool is_full = true; is_full;) {
    char* end = buffer.data();
    std::size_t room = buffer.size();
    is_full = iconv(converter, &bytes, &left, &end, &room) == SIZE_MAX && errno == E2BIG;
    out.append(buffer.data(), end);
  }
  return size - left;
}

}  // namespace

void TextDecoder::CloseConverter::operator()(void* converter) const {
  iconv_close(converter);
}

Result<TextDecoder> TextDecoder::create(const TextOptions& options) {
  TextDecoder decoder;
  decoder.option_ = options.option;
  decoder.encoding_ =
      options.encoding.empty() ? std::string(kUtf8) : find_encoding(options.encoding).value_or("");
  if (decoder.encoding_.empty()) return unknown_encoding(options.encoding);
  if (decoder.encoding_ == kUtf8) return decoder;
  iconv_t converter = iconv_open("UTF-8", decoder.encoding_.c_str());
  if (reinterpret_cast<std::intptr_t>(converter) == -1) return unknown_encoding(options.encoding);
  decoder.converter_.reset(converter);
  return decoder;
}

Result<void> TextDecoder::decode(std::string_view bytes, std::string& out) {
  held_ += bytes;
  return convert_held(false, out);
}

Result<void> TextDecoder::finish(std::string& out) {
  return convert_held(true, out);
}

// In these cases, iconv would return other characters without an error.
Result<void> TextDecoder::check_mark() const {
  if (held_.starts_with(kUtf8Mark)) {
    return fail(ErrorCode::malformed_request,
                "Line 1 is marked as UTF-8, not " + encoding_ + ". Name no encoding.");
  }
  const bool is_little = held_.starts_with("\xFF\xFE");
  const bool is_big = held_.starts_with("\xFE\xFF") || held_.starts_with(kUtf32BigMark);
  if (encoding_.ends_with(is_big ? "LE" : "BE") && (is_little || is_big))
    return refuse_line("is marked with another byte order than " + encoding_);
  if ((encoding_ != "UTF-16" && encoding_ != "UTF-32") || is_little || is_big) return {};
  return fail(ErrorCode::malformed_request, "Line 1 has no byte order mark. If the text is " +
                                                encoding_ + ", name it " + encoding_ + "LE or " +
                                                encoding_ + "BE.");
}

Result<void> TextDecoder::convert_held(bool is_last, std::string& out) {
  if (converter_ && !has_started_) {
    if (held_.size() < (is_last ? 1 : kMaxCharacterBytes)) return {};
    has_started_ = true;
    if (auto fits = check_mark(); !fits) return fits;
  }
  const std::size_t begin = out.size();
  std::size_t used = 0;
  if (converter_) {
    used = run_iconv(converter_.get(), held_.data(), held_.size(), out);
    if (is_last) run_iconv(converter_.get(), nullptr, 0, out);
  } else {
    used = utf8_prefix_length(held_);
    out.append(held_, 0, used);
  }
  held_.erase(0, used);
  const std::size_t nul = out.find('\0', begin);
  if (nul != std::string::npos) out.resize(nul);
  note_output(out, begin);
  if (nul != std::string::npos) return refuse_line("has a NUL byte");
  // A few bytes may be the start of a character, unless their line has ended.
  const bool may_continue =
      !is_last && held_.size() < kMaxCharacterBytes && (converter_ || !held_.contains('\n'));
  if (held_.empty() || may_continue) return {};
  return refuse_line("is not " + encoding_);
}

void TextDecoder::note_output(std::string& out, std::size_t begin) {
  if (!has_output_) {
    // A program that does not know the mark keeps it as text, and writes another one before it.
    std::size_t end = begin;
    while (std::string_view(out).substr(end).starts_with(kUtf8Mark)) end += kUtf8Mark.size();
    out.erase(begin, end - begin);
  }
  const std::string_view text = std::string_view(out).substr(begin);
  if (text.empty()) return;
  has_output_ = true;
  line_ += count_line_ends(text) - (ends_with_cr_ && text.starts_with('\n') ? 1 : 0);
  ends_with_cr_ = text.ends_with('\r');
}

std::unexpected<Error> TextDecoder::refuse_line(const std::string& fault) const {
  std::string message = "Line " + std::to_string(line_) + " " + fault + ". ";
  if (option_ == EncodingOption::flag)
    message += "Name the encoding, as in --encoding windows-1252 or utf-16, or save it as UTF-8.";
  else if (option_ == EncodingOption::charset)
    message +=
        "Name the encoding in Content-Type, as in charset=windows-1252 or utf-16, or send UTF-8.";
  else
    message += "Save it as UTF-8.";
  return fail(ErrorCode::malformed_request, message);
}

Result<std::string> decode_text(std::string_view bytes, const TextOptions& options) {
  Result<TextDecoder> decoder = TextDecoder::create(options);
  if (!decoder) return fail(decoder);
  std::string text;
  if (auto decoded = decoder->decode(bytes, text); !decoded) return fail(decoded);
  if (auto finished = decoder->finish(text); !finished) return fail(finished);
  return text;
}

}  // namespace quorate
