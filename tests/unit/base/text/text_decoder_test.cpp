#include "base/text/text_decoder.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "base/text/encodings.hpp"
#include "base/text/text_file.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace quorate {
namespace {

template <typename Unit>
std::string bytes_of(std::basic_string_view<Unit> text, bool is_big_endian) {
  std::string bytes;
  for (const Unit unit : text) {
    for (std::size_t i = 0; i < sizeof unit; ++i)
      bytes += static_cast<char>(unit >> (8 * (is_big_endian ? sizeof unit - 1 - i : i)));
  }
  return bytes;
}

// Returns the text or the error's message.
std::string decoded(std::string_view bytes, const TextOptions& options = {},
                    std::size_t chunk_bytes = 1000) {
  Result<TextDecoder> decoder = TextDecoder::create(options);
  if (!decoder) return decoder.error().message;
  std::string text;
  for (std::size_t at = 0; at < bytes.size(); at += chunk_bytes) {
    if (auto done = decoder->decode(bytes.substr(at, chunk_bytes), text); !done)
      return done.error().message;
  }
  const Result<void> done = decoder->finish(text);
  return done ? text : done.error().message;
}

TEST_CASE("text: every form of Unicode gives the same text, wherever its chunks end") {
  const std::string clean = "id,имя\r\nZoë 😀\n";
  const std::u16string_view narrow = u"\uFEFFid,имя\r\nZoë 😀\n";
  const std::u32string_view wide = U"\uFEFFid,имя\r\nZoë 😀\n";
  std::vector<std::pair<std::string, std::string>> forms{
      {"", clean}, {"", "\xEF\xBB\xBF" + clean}, {"utf-8", "\xEF\xBB\xBF\xEF\xBB\xBF" + clean}};
  for (const bool is_big_endian : {false, true}) {
    const std::string order = is_big_endian ? "be" : "le";
    forms.emplace_back("utf-16", bytes_of(narrow, is_big_endian));
    forms.emplace_back("utf-32", bytes_of(wide, is_big_endian));
    for (const std::size_t first : {0, 1}) {
      forms.emplace_back("utf-16" + order, bytes_of(narrow.substr(first), is_big_endian));
      forms.emplace_back("utf-32" + order, bytes_of(wide.substr(first), is_big_endian));
    }
  }
  for (const auto& [encoding, form] : forms) {
    for (std::size_t size = 1; size <= form.size(); ++size)
      CHECK(decoded(form, {.encoding = encoding}, size) == clean);
    if (!form.ends_with(clean)) CHECK(decoded(form).starts_with("Line 1 "));
  }
  CHECK(decoded("").empty());
  CHECK(decoded("", {.encoding = "utf-16"}).empty());
}

TEST_CASE("text: a byte order mark must not contradict the encoding") {
  for (const std::size_t size : {1, 100}) {
    CHECK(decoded("\xEF\xBB\xBFZoë", {.encoding = "cp1252"}, size).ends_with("Name no encoding."));
    CHECK(decoded(bytes_of<char16_t>(u"ab", true), {.encoding = "utf-16"}, size)
              .contains("name it UTF-16LE or UTF-16BE"));
    for (const bool is_big_endian : {false, true}) {
      CHECK(decoded(bytes_of<char16_t>(u"\uFEFFab", is_big_endian),
                    {.encoding = is_big_endian ? "utf-16le" : "utf-16be"}, size)
                .contains("another byte order"));
    }
  }
}

TEST_CASE("text: a named encoding is read") {
  CHECK(decoded("Zo\xEB \x80", {.encoding = "latin1"}) == "Zoë €");
  CHECK(decoded("a\n\x93\xFA\x96\x7B\\", {.encoding = "Shift_JIS"}, 1) == "a\n日本\\");
  CHECK(decoded("abc", {.encoding = "cp1258"}) == "abc");
  for (const char* name : {"klingon", "utf-8//IGNORE", "iso-8859-99"})
    CHECK(decoded("a", {.encoding = name}).contains("is not supported"));
  CHECK(charset_of("text/csv; header=present; Charset=\"UTF-16\"") == "UTF-16");
  CHECK(charset_of("text/csv").empty());
}

TEST_CASE("text: invalid bytes and NULs name the line and the option") {
  for (const std::size_t size : {1, 2, 3, 100}) {
    const std::string said =
        decoded("a\r\nb\rc\nZo\xEB M\xFCller", {.option = EncodingOption::flag}, size);
    CHECK(said.starts_with("Line 4 is not UTF-8. Name the encoding, as in --encoding "));
    CHECK(decoded(std::string("a\nb\0\n\xFF", 6), {}, size) ==
          "Line 2 has a NUL byte. Save it as UTF-8.");
  }
  CHECK(decoded("\xCC\xEE", {.option = EncodingOption::charset}).contains("charset="));
  CHECK(decoded("a\x81", {.encoding = "cp1252"}).starts_with("Line 1 is not Windows-1252."));
  CHECK(decoded(bytes_of<char16_t>(u"\uFEFFab", false), {.encoding = "cp1252"}).contains("NUL"));
  const TextOptions wide{.encoding = "utf-16"};
  CHECK(decoded(bytes_of<char16_t>(u"\uFEFFab", false) + "c", wide).contains("is not UTF-16"));
  CHECK(decoded(bytes_of<char16_t>(u"\uFEFFa\n\xD800xy", false), wide)
            .starts_with("Line 2 is not UTF-16"));
}

TEST_CASE("text: a file is read line by line, up to the line with an invalid byte") {
  const TemporaryDirectory directory;
  const std::filesystem::path path = directory.path / "lines";
  // The first CR LF straddles two chunks.
  const std::string first(65535, 'x');
  std::ofstream(path) << first << "\r\nb\rc\n\nZo\xEB\n";
  Result<TextFile> file = TextFile::open(path, {});
  REQUIRE(file);
  for (const std::string& expected : {first + "|\r\n", {"b|\r"}, {"c|\n"}, {"|\n"}}) {
    const TextLine line = file->read_line(first.size()).value().value();
    CHECK(std::string(line.text) + "|" + std::string(line.end) == expected);
  }
  CHECK(file->read_line(100).error().message.starts_with("Line 5 is not UTF-8"));
  CHECK(TextFile::open(path, {})->read_line(100).error().code == ErrorCode::limit_exceeded);
  CHECK(read_text_file(path, 100).error().code == ErrorCode::limit_exceeded);
  CHECK(read_text_file(path, 100000, {.encoding = "cp1252"})->ends_with("Zoë\n"));
  CHECK(read_text_file(directory.path / "none", 1).error().code == ErrorCode::not_found);
  CHECK(with_line_ends("a\r\nb\rc\nd") == "a\nb\nc\nd");
}

}  // namespace
}  // namespace quorate
