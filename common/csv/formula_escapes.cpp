#include "common/csv/formula_escapes.hpp"

#include <algorithm>

#include "common/csv/csv_blob.hpp"
#include "common/csv/csv_formulas.hpp"
#include "common/csv/csv_writer.hpp"

namespace quorate {

FormulaEscapes::FormulaEscapes(const CsvLayout& layout, const CsvOptions& options)
    : given_(options.unescapes_formulas),
      is_foreign_(layout.syntax.separator != ',' || layout.syntax.skips_spaces) {
  for (std::size_t i = 0; i < layout.header.size(); ++i) {
    if (!layout.is_name_quoted[i])
      has_plain_name_ = true;
    else if (!may_need_quotes(layout.header[i], true))
      is_foreign_ = true;
  }
}

bool FormulaEscapes::add(const CsvRecord& record) {
  if (given_) return *given_;
  const CsvField* escaped = nullptr;
  for (const CsvField& field : record.fields) {
    // Numbers and base64 may begin with a sign.
    if (!first_ && (field.text.starts_with('=') || field.text.starts_with('@'))) is_foreign_ = true;
    if (escaped == nullptr && is_escaped_formula(field.text)) escaped = &field;
  }
  if (escaped == nullptr) return false;
  first_.note(record.line, escaped->text);
  const bool has_plain_value = std::ranges::any_of(record.fields, [](const CsvField& field) {
    return !field.is_quoted && !field.text.empty() && !is_blob_literal(field.text);
  });
  const bool has_needless_quotes = std::ranges::any_of(record.fields, [](const CsvField& field) {
    return field.is_quoted && !may_need_quotes(field.text, false);
  });
  if (has_plain_value) is_foreign_ = true;
  if (has_needless_quotes && has_plain_name_) is_marked_ = true;
  has_unescaped_ |= is_marked_ && !is_foreign_;
  return is_marked_ && !is_foreign_;
}

Result<void> FormulaEscapes::check(const CsvOptions& options) const {
  const bool is_decided = is_foreign_ ? !has_unescaped_ : is_marked_;
  if (!first_ || is_decided) return {};
  return csv_line_error(first_.line, ": The apostrophe of " + shown_cell(first_.text) +
                                         " may be an export's protection against formulas. "
                                         "Choose with " +
                                         options.spelled("formulas", "unescape") + " or " +
                                         options.spelled("formulas", "keep") + ".");
}

void FormulaEscapes::append_notes(const CsvOptions& options,
                                  std::vector<std::string>& notes) const {
  if (!first_) return;
  const std::string where =
      ", first in " + shown_cell(first_.text) + " on line " + std::to_string(first_.line) + ". ";
  notes.push_back(is_foreign_
                      ? "Kept the apostrophes before formulas" + where + "To remove them, use " +
                            options.spelled("formulas", "unescape") + "."
                      : "Removed the apostrophes that the export put before formulas" + where +
                            "To keep them, use " + options.spelled("formulas", "keep") + ".");
}

}  // namespace quorate
