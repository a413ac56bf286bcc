// Reads and writes CSV as RFC 4180 has it.
#pragma once

#include <istream>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

struct CsvField {
  std::string text;
  bool is_quoted = false;
};
using CsvRecord = std::vector<CsvField>;

class CsvReader {
 public:
  explicit CsvReader(std::istream& input) : input_(input) {}

  // Returns nullopt at the end. A record may have several lines, if there are line breaks in
  // quotes.
  std::optional<CsvRecord> next();
  // Number of the line on which the last record began.
  std::size_t line() const { return line_; }
  // What is wrong with the last record, to follow "Line N has"; empty if nothing is.
  std::string_view fault() const { return fault_; }

 private:
  std::istream& input_;
  std::size_t line_ = 0;
  std::size_t next_line_ = 1;
  std::string_view fault_;
};

// Appends the field, in quotes if necessary.
void append_csv(std::string& out, std::string_view text);

}  // namespace quorate
