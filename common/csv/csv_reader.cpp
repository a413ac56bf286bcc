#include "common/csv/csv_reader.hpp"

#include <algorithm>
#include <utility>

#include "base/text/line_ends.hpp"

namespace quorate {
namespace {

constexpr std::size_t kLongRecordBytes = 256UL * 1024;

}  // namespace

void CsvReader::add(std::string_view text) {
  text_.erase(0, std::exchange(taken_, 0));
  text_ += text;
}

Result<const CsvRecord*> CsvReader::next() {
  const std::size_t available = text_.size() - taken_;
  if (available == 0 || (available < awaited_bytes_ && !has_ended_)) return nullptr;
  record_.line = next_line_;
  record_.fields.clear();
  std::size_t at = taken_;
  const Scan scan = scan_record(at);
  if (scan == Scan::unmatched_quotes) {
    return csv_line_error(
        line(), " has quotes that do not end with their field. A quote within quotes is doubled.");
  }
  const std::size_t bytes = scan == Scan::complete ? at - taken_ : available;
  if (scan == Scan::too_wide || bytes > kMaxCsvRecordBytes) {
    auto error =
        csv_line_error(line(), scan == Scan::too_wide
                                   ? " has more than " + std::to_string(kMaxCsvFields) + " fields."
                                   : " begins a row of more than 16 MiB. Is a quote not closed?");
    error.error().code = ErrorCode::limit_exceeded;
    return error;
  }
  const bool is_long = scan == Scan::incomplete && bytes > kLongRecordBytes;
  awaited_bytes_ = is_long ? std::min(bytes + bytes / 4, kMaxCsvRecordBytes) : 0;
  if (scan == Scan::incomplete) return nullptr;
  taken_ = at;
  ++next_line_;
  for (CsvField& field : record_.fields) {
    if (!field.is_quoted) continue;
    next_line_ += count_line_ends(field.text);
    if (field.text.contains('"')) undouble_quotes(field);
  }
  return &record_;
}

CsvReader::Scan CsvReader::scan_record(std::size_t& at) {
  // The string's final zero stands for what follows the text.
  const char* const text = text_.c_str();
  const std::size_t size = text_.size();
  const char separator = syntax_.separator;
  for (;; ++at) {
    if (record_.fields.size() == kMaxCsvFields) return Scan::too_wide;
    while (syntax_.skips_spaces && text[at] == ' ') ++at;
    if (text[at] == '"') {
      if (const Scan scan = scan_quoted(at); scan != Scan::complete) return scan;
    } else {
      std::size_t end = at;
      while (end < size && text[end] != separator && text[end] != '\n' && text[end] != '\r') ++end;
      record_.fields.push_back({.text = {text + at, end - at}});
      at = end;
    }
    if (at == size) return has_ended_ ? Scan::complete : Scan::incomplete;
    if (text[at] != separator) break;
  }
  if (text[at] != '\n' && text[at] != '\r') return Scan::unmatched_quotes;
  if (text[at++] == '\n') return Scan::complete;
  if (at == size && !has_ended_) return Scan::incomplete;
  if (text[at] == '\n') ++at;
  return Scan::complete;
}

CsvReader::Scan CsvReader::scan_quoted(std::size_t& at) {
  const std::size_t begin = at + 1;
  for (at = begin;; at += 2) {
    at = text_.find('"', at);
    if (at == std::string::npos) return has_ended_ ? Scan::unmatched_quotes : Scan::incomplete;
    if (text_[at + 1] != '"') break;
  }
  record_.fields.push_back({.text = {text_.data() + begin, at - begin}, .is_quoted = true});
  ++at;
  while (text_[at] == ' ') ++at;
  return Scan::complete;
}

void CsvReader::undouble_quotes(CsvField& field) {
  char* const begin = text_.data() + (field.text.data() - text_.data());
  std::size_t size = 0;
  for (std::size_t i = 0; i < field.text.size(); ++i) {
    begin[size++] = begin[i];
    if (begin[i] == '"') ++i;
  }
  field.text = {begin, size};
}

std::unexpected<Error> csv_line_error(std::uint64_t line, std::string_view text) {
  return fail(Error{.code = ErrorCode::malformed_request,
                    .message = ("Line " + std::to_string(line)).append(text),
                    .line = line});
}

bool is_blank_cell(std::string_view text) {
  // Old programs end a file with Ctrl-Z.
  return std::ranges::all_of(text, [](char c) { return c == ' ' || c == '\t' || c == '\x1A'; });
}

}  // namespace quorate
