// Writes CSV for every export, in a form that an import reads back without a guess.
//
// Besides what RFC 4180 demands, a field is quoted wherever an import would otherwise have two
// readings. A row in which a formula got an apostrophe has quotes around all of its values: see
// FormulaEscapes.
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
  };

  explicit CsvWriter(Options options) : options_(options) {}

  // The first line is the header. Changes the cells that get an apostrophe.
  void append_line(std::string& out, std::vector<CsvCell>& cells);
  // How many texts got an apostrophe.
  std::size_t escaped() const { return escaped_; }

 private:
  bool needs_quotes(const CsvCell& cell, std::size_t width) const;

  Options options_;
  // Empty until it is written.
  std::vector<CsvCell> header_;
  std::size_t escaped_ = 0;
};

// Returns true if a CsvWriter may quote this value, or this name, in a row without an apostrophe.
bool may_need_quotes(std::string_view text, bool is_name);

}  // namespace quorate
