#include "common/csv/csv_records.hpp"

#include <algorithm>
#include <utility>

#include "common/csv/csv_writer.hpp"
#include "common/values/spelled_number.hpp"

namespace quorate {
namespace {

constexpr std::size_t kListedSkips = 20;

// Whether the file's writer quotes fields that need no quotes, so that "" is no empty text.
bool quotes_needlessly(const CsvLayout& layout) {
  for (std::size_t i = 0; i < layout.header.size(); ++i) {
    if (layout.is_name_quoted[i] && !may_need_quotes(layout.header[i], true)) return true;
  }
  return false;
}

// Whether a record that equals the header may be data. An export quotes such a row, which does not
// show if all names need quotes. And a first line that begins with a number may be a row itself.
bool may_row_equal_header(const CsvLayout& layout) {
  return (std::ranges::count(layout.is_name_quoted, false) == 0 && !quotes_needlessly(layout)) ||
         (layout.is_new_table && is_spelled_number(layout.header.front()));
}

}  // namespace

CsvRecords::CsvRecords(CsvLayout layout, CsvOptions options)
    : layout_(std::move(layout)),
      options_(std::move(options)),
      reader_(layout_.syntax),
      width_(std::max(layout_.header.size(), layout_.columns.size())),
      has_column_(width_) {
  for (const CsvColumn& column : layout_.columns) {
    has_column_[column.field] = true;
    if (layout_.header_line == 0 || !is_blank_cell(column.header)) least_fields_ = column.field + 1;
  }
  for (const std::size_t field : layout_.generated_fields) {
    has_column_[field] = true;
    least_fields_ = std::max(least_fields_, field + 1);
  }
}

Result<const CsvRecord*> CsvRecords::next() {
  while (true) {
    Result<const CsvRecord*> record = reader_.next();
    if (!record || *record == nullptr) return record;
    const Result<bool> is_skipped = skip(**record);
    if (!is_skipped) return fail(is_skipped);
    follows_mark_ = std::ranges::any_of((*record)->fields, [](const CsvField& field) {
      return field.is_quoted && !may_need_quotes(field.text, false);
    });
    if (*is_skipped) continue;
    if (auto fits = check_width(**record); !fits) return fail(fits);
    return record;
  }
}

bool CsvRecords::count_skipped(Tally& tally, const CsvRecord& record, std::string_view reason) {
  if (tally.count++ == 0) tally.first_line = record.line;
  if (skipped_.size() < kListedSkips) skipped_.push_back({.line = record.line, .reason = reason});
  return true;
}

bool CsvRecords::repeats_header(const CsvRecord& record) const {
  if (width_ < 2 || record.fields.size() != layout_.header.size()) return false;
  for (std::size_t i = record.fields.size(); i-- > 0;) {
    const CsvField& field = record.fields[i];
    if (field.text == layout_.header[i] && field.is_quoted == layout_.is_name_quoted[i]) continue;
    if (i != 0) return false;
    // Each of the joined files may begin with a byte order mark, behind which quotes are text.
    const std::string quote = layout_.is_name_quoted[0] ? "\"" : "";
    return field.text ==
           std::string("\xEF\xBB\xBF").append(quote).append(layout_.header[0]).append(quote);
  }
  return true;
}

Result<bool> CsvRecords::skip(const CsvRecord& record) {
  if (record.line == layout_.header_line) return true;
  const std::vector<CsvField>& fields = record.fields;
  const bool is_head = record.line <= layout_.last_head_line;
  if (std::ranges::all_of(fields, is_blank_cell, &CsvField::text)) {
    const bool may_be_row =
        fields.size() == width_ || width_ == 1 || (fields.size() == 1 && fields[0].is_quoted);
    // With one column, quotes are the way to write an empty text.
    const bool is_text = width_ == 1 && fields[0].is_quoted;
    if (is_head || !may_be_row || (options_.skips_empty_rows == true && !is_text))
      return count_skipped(empty_rows_, record, "empty");
    const bool is_null = std::ranges::all_of(
        fields, [](const CsvField& field) { return field.text.empty() && !field.is_quoted; });
    if (is_null && follows_mark_ && !options_.skips_empty_rows && width_ > 1 &&
        layout_.syntax.separator == ',' &&
        (layout_.header.empty() || std::ranges::count(layout_.is_name_quoted, false) != 0)) {
      return csv_line_error(record.line, " may be an export's row of NULLs. Choose with " +
                                             options_.spelled("empty_rows", "keep") + " or " +
                                             options_.spelled("empty_rows", "skip") + ".");
    }
    const bool has_quotes = std::ranges::any_of(fields, &CsvField::is_quoted);
    if (!options_.skips_empty_rows && width_ > 1 &&
        (!has_quotes || (fields.size() == width_ && quotes_needlessly(layout_)))) {
      has_skipped_nulls_ = true;
      return count_skipped(empty_rows_, record, "empty");
    }
    if (is_null && null_rows_.count++ == 0) null_rows_.first_line = record.line;
    return false;
  }
  if (is_head) {
    // Only the option header_line skips more.
    if (titles_.count < kListedSkips) {
      title_texts_ += titles_.count == 0 ? ": \"" : ", \"";
      for (const CsvField& field : fields)
        title_texts_.append(field.text) += layout_.syntax.separator;
      title_texts_.erase(title_texts_.find_last_not_of(layout_.syntax.separator) + 1) += '"';
    }
    return count_skipped(titles_, record, "title");
  }
  if (options_.skips_repeated_headers == false || !repeats_header(record)) return false;
  if (options_.skips_repeated_headers || !may_row_equal_header(layout_))
    return count_skipped(headers_, record, "header");
  return csv_line_error(
      record.line, " repeats the header. If files were joined, use " +
                       options_.spelled("repeated_headers", "skip") + ". If it is a row, use " +
                       options_.spelled("repeated_headers", "keep") + ". If line " +
                       std::to_string(layout_.header_line) + " is a row too, use " +
                       options_.spelled("header_line", "0") + ".");
}

Result<void> CsvRecords::check_width(const CsvRecord& record) const {
  const std::size_t size = record.fields.size();
  if (size == width_ && width_ == layout_.columns.size()) return {};
  std::size_t stray = 0;
  while (stray < size &&
         ((stray < width_ && has_column_[stray]) || is_blank_cell(record.fields[stray].text)))
    ++stray;
  // With one column, a separator at the end may be part of the value.
  if (stray == size && size >= least_fields_ && width_ > 1) return {};
  if (size == width_) {
    return csv_line_error(record.line, " has " + shown_cell(record.fields[stray].text) +
                                           " in field " + std::to_string(stray + 1) +
                                           ", which has no name in the header.");
  }
  std::string text = " has " + std::to_string(size) +
                     (size == 1 ? " field, not " : " fields, not ") + std::to_string(width_) + ".";
  const std::string separator(separator_name(layout_.syntax.separator));
  if (size > width_) text += " A value with a " + separator + " needs quotes.";
  if (!options_.separator) {
    text += " If the separator is no " + separator + ", name it with " +
            options_.spelled("separator", "NAME") + ".";
  }
  if (!options_.header_line) {
    text += " If the header is not on line " + std::to_string(layout_.header_line) + ", use " +
            options_.spelled("header_line", "N") + ".";
  }
  return csv_line_error(record.line, text);
}

void CsvRecords::append_notes(std::vector<std::string>& notes) const {
  const auto add = [&notes](const char* verb, const Tally& tally, const std::string& what,
                            const std::string& more) {
    if (tally.count == 0) return;
    const std::string rows =
        tally.count == 1 ? " the " + what + " on line "
                         : " " + std::to_string(tally.count) + " " + what + "s, the first on line ";
    notes.push_back(verb + rows + std::to_string(tally.first_line) + more + ".");
  };
  add("Skipped", titles_, "title row", title_texts_ + (titles_.count > kListedSkips ? ", …" : ""));
  add("Skipped", empty_rows_, "empty row",
      has_skipped_nulls_ ? ". To load rows that have only separators as NULLs, use " +
                               options_.spelled("empty_rows", "keep")
                         : "");
  add("Skipped", headers_, "repeated header",
      ". If line " + std::to_string(layout_.header_line) + " is a row, use " +
          options_.spelled("header_line", "0"));
  if (options_.skips_empty_rows) return;
  add("Kept", null_rows_, "empty row",
      ", with NULL in every field. To leave such rows out, use " +
          options_.spelled("empty_rows", "skip"));
}

}  // namespace quorate
