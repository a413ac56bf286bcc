// Writes CSV for every export, in a form that an import reads back without a guess.
//
// Besides what RFC 4180 demands, a field is quoted wherever an import would otherwise have two
// readings. A row in which a formula got an apostrophe has quotes around all of its values: see
// FormulaEscapes. A row that is NULL in every column looks like a spreadsheet's empty row, so the
// line before it gets needless quotes: see CsvRecords.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

struct CsvCell {
  enum class Kind : std::uint8_t { null, text, other };
  Kind kind = Kind::null;
  std::string text = {};
};

class CsvWriter {
 public:
  struct Options {
    std::string_view line_end = "\r\n";
    // Text that a spreadsheet would run gets an apostrophe in front.
    bool escapes_formulas = false;
    char separator = ',';
    bool has_header = true;
  };

  explicit CsvWriter(Options options) : options_(options) {}

  // The first line is the header. Changes the cells that get an apostrophe. Each line is appended
  // with the next call.
  void append_line(std::string& out, std::vector<CsvCell>& cells);
  void finish(std::string& out);
  // How many texts got an apostrophe.
  std::size_t escaped() const { return escaped_; }

 private:
  bool needs_quotes(const CsvCell& cell, std::size_t width) const;

  Options options_;
  // Empty until it is written.
  std::vector<CsvCell> header_;
  std::size_t escaped_ = 0;
  // The last line, and where its first value without quotes begins and ends.
  std::string held_;
  std::size_t plain_begin_ = 0;
  std::size_t plain_end_ = 0;
};

// Returns true if a CsvWriter may quote this value, or this name, in a row without an apostrophe.
bool may_need_quotes(std::string_view text, bool is_name);

}  // namespace quorate
