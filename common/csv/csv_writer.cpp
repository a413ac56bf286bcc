#include "common/csv/csv_writer.hpp"

#include <algorithm>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "common/csv/csv_blob.hpp"
#include "common/csv/csv_formulas.hpp"

namespace quorate {

bool may_need_quotes(std::string_view text, bool is_name) {
  return text.empty() || text.find_first_of(",\"\r\n;\t|") != std::string_view::npos ||
         is_blob_literal(text) ||
         (is_name && (trim_blanks(text) != text || text.starts_with("\uFEFF")));
}

bool CsvWriter::needs_quotes(const CsvCell& cell, std::size_t width) const {
  const std::string& text = cell.text;
  if (text.empty() || text.find_first_of(",\"\r\n") != std::string::npos) return true;
  if (text.contains(options_.separator)) return true;
  if (cell.kind != CsvCell::Kind::text) return false;
  if (options_.escapes_formulas && hides_formula(text)) return true;
  // Below a header with commas, other separators mislead nobody.
  const bool is_name = header_.empty() && options_.has_header;
  return is_name || width == 1 ? may_need_quotes(text, is_name) : is_blob_literal(text);
}

void CsvWriter::append_line(std::string& out, std::vector<CsvCell>& cells) {
  const std::size_t escaped_before = escaped_;
  for (CsvCell& cell : cells) {
    if (!options_.escapes_formulas || cell.kind != CsvCell::Kind::text) continue;
    if (!is_formula(cell.text) && !is_escaped_formula(cell.text)) continue;
    cell.text.insert(0, "'");
    ++escaped_;
  }
  // Without quotes, a row that equals the header looks like the start of another file.
  const bool equals_header =
      cells.size() > 1 && std::ranges::equal(cells, header_, {}, &CsvCell::text, &CsvCell::text);
  const bool is_header = header_.empty() && options_.has_header;
  const bool quotes_all = !is_header && (equals_header || escaped_ != escaped_before);
  const bool is_null =
      std::ranges::count(cells, CsvCell::Kind::null, &CsvCell::kind) == std::ssize(cells);
  if (is_null && cells.size() > 1 && plain_end_ != 0)
    held_.insert(plain_end_, 1, '"').insert(plain_begin_, 1, '"');
  finish(out);
  for (const CsvCell& cell : cells) {
    if (&cell != &cells.front()) held_ += options_.separator;
    if (cell.kind == CsvCell::Kind::null) continue;
    if (needs_quotes(cell, cells.size()) || (quotes_all && !is_blob_literal(cell.text))) {
      append_quoted(held_, cell.text, '"');
      continue;
    }
    if (plain_end_ == 0 && !may_need_quotes(cell.text, false)) {
      plain_begin_ = held_.size();
      plain_end_ = plain_begin_ + cell.text.size();
    }
    held_ += cell.text;
  }
  held_ += options_.line_end;
  if (is_header) header_ = cells;
}

void CsvWriter::finish(std::string& out) {
  out += held_;
  held_.clear();
  plain_end_ = 0;
}

}  // namespace quorate
