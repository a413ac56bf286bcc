#include "server/json/json_fault.hpp"

#include <algorithm>

#include "base/text/utf8.hpp"

namespace quorate {
namespace {

constexpr std::string_view kNotJson = "The body is not valid JSON";

std::string not_json_at(std::string_view text, std::size_t at) {
  const std::string_view before = text.substr(0, at);
  const auto line = std::ranges::count(before, '\n') + 1;
  // On the first line rfind() returns npos, and npos + 1 is 0.
  const std::size_t column = at - (before.rfind('\n') + 1);
  // A single line may be one of a stream, which has its own numbers.
  const std::string place = text.contains('\n') ? " at line " + std::to_string(line) + "," : " at";
  return std::string(kNotJson) + place + " column " + std::to_string(column + 1) + ": ";
}

}  // namespace

std::string describe_json_fault(std::string_view text, std::size_t offset,
                                std::string_view reason) {
  const std::size_t valid = std::min(utf8_prefix_length(text), text.find('\0'));
  if (valid < text.size())
    return not_json_at(text, valid) + "it is not UTF-8 text. Send it as UTF-8.";
  const std::string message = not_json_at(text, offset) + std::string(reason) + ".";
  // A CR at the end is what is left of a CRLF.
  const bool follows_cr =
      offset < text.size() && text.substr(0, offset).ends_with('\r') && !text.contains('\n');
  return follows_cr ? message + " Its lines end with CR alone. NDJSON needs LF." : message;
}

}  // namespace quorate
