// Splits CSV into records as RFC 4180 has it, with any separator and any kind of line end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"
#include "common/values/shown_cell.hpp"

namespace quorate {

inline constexpr std::size_t kMaxCsvRecordBytes = 16UL * 1024 * 1024;
inline constexpr std::size_t kMaxCsvFields = 32'766;

struct CsvSyntax {
  char separator = ',';
  // Whether spaces after a separator belong to it.
  bool skips_spaces = false;
};

struct CsvField {
  std::string_view text;
  bool is_quoted = false;
};

struct CsvRecord {
  std::vector<CsvField> fields;
  // The line on which it begins, from 1.
  std::uint64_t line = 0;
};

// Takes UTF-8 in chunks that may end anywhere, and holds only what it has not returned yet.
class CsvReader {
 public:
  explicit CsvReader(CsvSyntax syntax) : syntax_(syntax) {}

  void add(std::string_view text);
  // There is no more text.
  void end() { has_ended_ = true; }
  bool is_over() const { return has_ended_ && taken_ == text_.size(); }

  // Returns the next record, which is valid until the next call of any method. Null: add more text,
  // unless is_over(). Errors, which name the line: malformed_request, limit_exceeded.
  Result<const CsvRecord*> next();
  // The line of the last record or error.
  std::uint64_t line() const { return record_.line; }

 private:
  enum class Scan : std::uint8_t { complete, incomplete, unmatched_quotes, too_wide };

  Scan scan_record(std::size_t& at);
  Scan scan_quoted(std::size_t& at);
  void undouble_quotes(CsvField& field);

  CsvSyntax syntax_;
  std::string text_;
  std::size_t taken_ = 0;
  // A long record is not scanned again until this much text is there.
  std::size_t awaited_bytes_ = 0;
  bool has_ended_ = false;
  CsvRecord record_;
  std::uint64_t next_line_ = 1;
};

// Returns "Line 7" followed by the text, as malformed_request with Error::line.
std::unexpected<Error> csv_line_error(std::uint64_t line, std::string_view text);

// Returns true if the text has nothing but spaces.
bool is_blank_cell(std::string_view text);

}  // namespace quorate
