// Returns the records of a file that are rows of its table, and keeps track of the others.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/csv/csv_layout.hpp"

namespace quorate {

struct SkippedRow {
  std::uint64_t line = 0;
  // "title", "empty" or "header".
  std::string_view reason;
};

// The methods are those of CsvReader.
class CsvRecords {
 public:
  CsvRecords(CsvLayout layout, CsvOptions options);

  void add(std::string_view text) { reader_.add(text); }
  void end() { reader_.end(); }
  bool is_over() const { return reader_.is_over(); }
  // A record may lack fields at its end that have no header. It has no value outside the columns.
  Result<const CsvRecord*> next();
  std::uint64_t line() const { return reader_.line(); }

  // The first few of them.
  const std::vector<SkippedRow>& skipped() const { return skipped_; }
  // Appends sentences about all skipped rows, with the whole text of titles.
  void append_notes(std::vector<std::string>& notes) const;

 private:
  struct Tally {
    std::uint64_t count = 0;
    std::uint64_t first_line = 0;
  };

  // Returns true if the record is no row.
  Result<bool> skip(const CsvRecord& record);
  bool count_skipped(Tally& tally, const CsvRecord& record, std::string_view reason);
  bool repeats_header(const CsvRecord& record) const;
  Result<void> check_width(const CsvRecord& record) const;

  CsvLayout layout_;
  CsvOptions options_;
  CsvReader reader_;
  // How many fields a record has and needs, and which of them have a column.
  std::size_t width_;
  std::size_t least_fields_ = 0;
  std::vector<bool> has_column_;
  std::vector<SkippedRow> skipped_;
  Tally titles_;
  Tally empty_rows_;
  Tally headers_;
  // Rows without values that are kept.
  Tally null_rows_;
  // Rows that have only separators were left out, although no option says so.
  bool has_skipped_nulls_ = false;
  std::string title_texts_;
  // The last record has needless quotes, as an export's line before a row of NULLs.
  bool follows_mark_ = false;
};

}  // namespace quorate
