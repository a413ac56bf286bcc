#include "core/text/text_decoder.hpp"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>

#include "core/text/encoding_candidates.hpp"
#include "core/text/encodings.hpp"
#include "core/text/line_ends.hpp"
#include "core/text/utf8.hpp"
#include "core/util/ascii.hpp"

namespace quorate {
namespace {

constexpr std::size_t kStartBytes = 512;
constexpr std::size_t kMaxWordStartBytes = 20;
constexpr std::size_t kMaxCharacterBytes = 4;

std::unexpected<Error> unknown_encoding(std::string_view name) {
  std::string shown(name.substr(0, 40));
  std::ranges::replace_if(shown, [](char c) { return c < ' ' || c > '~'; }, '?');
  return fail(ErrorCode::malformed_request,
              "The encoding \"" + shown +
                  "\" is not supported. Use a name such as utf-8, utf-16le, windows-1252, "
                  "iso-8859-2, macintosh or shift_jis.");
}

std::string advice_for(EncodingOption option, std::string_view encoding) {
  const std::string name = to_lower(encoding);
  if (option == EncodingOption::flag)
    return "Name the right encoding, as in --encoding " + name + ", or save it as UTF-8.";
  if (option == EncodingOption::charset)
    return "Name the right encoding in Content-Type, as in \"; charset=" + name +
           "\", or send UTF-8.";
  return "Save it as UTF-8.";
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
  if (options.encoding.empty()) return decoder;
  decoder.encoding_ = find_encoding(options.encoding).value_or("");
  if (decoder.encoding_.empty() || !decoder.open_converter())
    return unknown_encoding(options.encoding);
  return decoder;
}

Result<void> TextDecoder::open_converter() {
  converter_.reset();
  if (encoding_ == kUtf8) return {};
  iconv_t converter = iconv_open("UTF-8", encoding_.c_str());
  if (reinterpret_cast<std::intptr_t>(converter) == -1) return unknown_encoding(encoding_);
  converter_.reset(converter);
  return {};
}

Result<void> TextDecoder::choose_encoding() {
  is_chosen_ = true;
  if (const std::string_view format = binary_format(held_); !format.empty())
    return fail(ErrorCode::malformed_request, "This is " + std::string(format) + ", not text.");
  const std::string_view marked = marked_encoding(held_);
  const std::string_view wide = wide_encoding(held_);
  has_mark_ = !marked.empty();
  if (has_mark_)
    encoding_ = marked;
  else if (encoding_ == "UTF-16" || encoding_ == "UTF-32")
    encoding_ += wide.ends_with("BE") ? "BE" : "LE";
  // Read with single bytes, such a text would have a NUL beside each letter.
  else if (!wide.empty() && (encoding_ == kUtf8 || !encoding_.starts_with("UTF-")))
    encoding_ = wide;
  else if (encoding_.empty())
    encoding_ = kUtf8;
  return open_converter();
}

Result<void> TextDecoder::decode(std::string_view bytes, std::string& out) {
  held_ += bytes;
  if (!is_chosen_) {
    const bool has_line = held_.find_first_of("\r\n", 1) != std::string::npos;
    if (!has_line && held_.size() < kStartBytes) return {};
    if (auto chosen = choose_encoding(); !chosen) return chosen;
  }
  return convert_held(false, out);
}

Result<void> TextDecoder::finish(std::string& out) {
  if (!is_chosen_) {
    if (auto chosen = choose_encoding(); !chosen) return chosen;
  }
  return convert_held(true, out);
}

Result<void> TextDecoder::convert_held(bool is_last, std::string& out) {
  const std::size_t begin = out.size();
  std::size_t used = 0;
  if (converter_) {
    used = run_iconv(converter_.get(), held_.data(), held_.size(), out);
    if (is_last) run_iconv(converter_.get(), nullptr, 0, out);
  } else {
    used = utf8_prefix_length(held_);
    out.append(held_, 0, used);
  }
  note_output(out, begin);
  held_.erase(0, used);
  offset_ += used;
  // A few bytes may be the start of a character, unless their line has ended.
  const bool may_continue =
      !is_last && held_.size() < kMaxCharacterBytes && (converter_ || !held_.contains('\n'));
  if (held_.empty() || may_continue) return {};
  // The message shows the whole word.
  for (std::size_t at = out.size();
       !converter_ && at > begin && out.size() - at < kMaxWordStartBytes && is_letter(out[at - 1]);
       --at) {
    held_.insert(0, 1, out[at - 1]);
    --offset_;
  }
  return fail(ErrorCode::malformed_request, describe_invalid(is_last));
}

void TextDecoder::note_output(std::string& out, std::size_t begin) {
  constexpr std::string_view kMark = "\xEF\xBB\xBF";
  if (!has_output_) {
    // A program that does not know the mark keeps it as text, and writes another one before it.
    std::size_t end = begin;
    while (std::string_view(out).substr(end).starts_with(kMark)) end += kMark.size();
    out.erase(begin, end - begin);
  }
  const std::string_view text = std::string_view(out).substr(begin);
  if (text.empty()) return;
  has_output_ = true;
  has_non_ascii_ = has_non_ascii_ || !std::ranges::all_of(text, is_ascii);
  line_ += count_line_ends(text) - (ends_with_cr_ && text.starts_with('\n') ? 1 : 0);
  ends_with_cr_ = text.ends_with('\r');
}

std::string TextDecoder::describe_invalid(bool is_last) const {
  const std::string fault = "Line " + std::to_string(line_) + " is not " + encoding_;
  const bool is_cut = is_last && held_.size() < kMaxCharacterBytes;
  if (converter_ && is_cut && encoding_.starts_with("UTF-"))
    return fault + ": the text ends within a character.";
  if (converter_) return fault + ". The text is damaged, or has another encoding.";
  const std::string likely(likely_encoding(held_, offset_));
  // Any one encoding would damage a part of such a text.
  if (has_mark_ || (has_non_ascii_ && line_ > 1)) {
    return fault + ", unlike the text before it. It is damaged, or a part is in an encoding " +
           "such as " + likely + ". Correct the line.";
  }
  // Passwords and keys have no option, and no part of them belongs in a message.
  const bool shows_samples = option_ != EncodingOption::none && !likely.starts_with("UTF-");
  const auto candidates = encoding_candidates(shows_samples ? std::string_view(held_) : "");
  if (candidates.empty())
    return fault + ". The text looks like " + likely + ". " + advice_for(option_, likely);
  return fault + ". " + describe_candidates(candidates) + " " +
         advice_for(option_, candidates.front().name);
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
