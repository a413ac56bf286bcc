#include "server/shell/csv.hpp"

#include <utility>

#include "core/util/quoting.hpp"

namespace quorate {
namespace {

constexpr std::string_view kUnmatchedQuotes =
    "quotes that do not end with their field. A quote within quotes is doubled.";
constexpr std::string_view kCarriageReturn =
    "a carriage return outside of quotes. Lines must end with LF or CRLF.";

}  // namespace

std::optional<CsvRecord> CsvReader::next() {
  constexpr int kEnd = std::istream::traits_type::eof();
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  line_ = next_line_;
  fault_ = {};
  int c = input_.get();
  if (c == kEnd) return std::nullopt;
  CsvRecord record(1);
  bool is_in_quotes = false;
  for (; c != kEnd; c = input_.get()) {
    if (c == '\n') ++next_line_;
    CsvField& field = record.back();
    if (is_in_quotes) {
      if (c != '"') {
        field.text += static_cast<char>(c);
      } else if (input_.peek() == '"') {
        field.text += static_cast<char>(input_.get());
      } else {
        is_in_quotes = false;
      }
    } else if (c == '"' && field.text.empty()) {
      is_in_quotes = field.is_quoted = true;
    } else if (c == ',') {
      record.emplace_back();
    } else if (c == '\n') {
      break;
    } else if (c != '\r' || input_.peek() != '\n') {
      if (field.is_quoted) fault_ = kUnmatchedQuotes;
      if (c == '\r') fault_ = kCarriageReturn;
      field.text += static_cast<char>(c);
      if (line_ == 1 && record.size() == 1 && field.text == kByteOrderMark) field.text.clear();
    }
  }
  if (is_in_quotes) fault_ = kUnmatchedQuotes;
  return record;
}

void append_csv(std::string& out, std::string_view text) {
  if (text.find_first_of("\",\r\n") == std::string_view::npos) {
    out += text;
    return;
  }
  append_quoted(out, text, '"');
}

}  // namespace quorate
