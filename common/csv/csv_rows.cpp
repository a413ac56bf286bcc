#include "common/csv/csv_rows.hpp"

#include <utility>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "common/csv/csv_blob.hpp"
#include "common/csv/csv_formulas.hpp"

namespace quorate {
namespace {

TextValue text_value(std::string_view text) {
  return {.kind = TextValue::Kind::text, .text = text};
}

}  // namespace

CsvRows::CsvRows(CsvPlan plan)
    : plan_(std::move(plan)),
      records_(plan_.layout, plan_.options),
      row_{.values = std::vector<TextValue>(plan_.rules.size())},
      converted_(plan_.rules.size()),
      strays_(plan_.rules.size()) {
  for (std::size_t i = 0; i < plan_.rules.size(); ++i) {
    conversions_.push_back(
        conversion_of(plan_.layout.columns[i], plan_.layout, plan_.options, plan_.dialect));
    conversions_.back().spelling() = plan_.rules[i].spelling;
  }
}

Result<const CsvRow*> CsvRows::next() {
  const Result<const CsvRecord*> record = records_.next();
  if (!record) return fail(record);
  if (*record == nullptr) return nullptr;
  row_.record = *record;
  const bool is_escaped = plan_.escapes.add(**record);
  if (auto certain = plan_.escapes.check(plan_.options); !certain) return fail(certain);
  for (std::size_t i = 0; i < plan_.rules.size(); ++i) {
    CsvField field = plan_.layout.columns[i].field_in(**record);
    if (is_escaped && is_escaped_formula(field.text)) field.text.remove_prefix(1);
    const Result<TextValue> value = convert(i, field);
    if (!value) return fail(value);
    row_.values[i] = *value;
  }
  return &row_;
}

Result<TextValue> CsvRows::convert(std::size_t column, const CsvField& field) {
  if (field.text.empty() && !field.is_quoted) {
    Result<TextValue> null = conversions_[column].from_null();
    return null ? null : failed_on_line(line(), std::move(null.error()));
  }
  const ColumnRule::Kind kind = plan_.rules[column].kind;
  if (kind == ColumnRule::Kind::text) return text_value(field.text);
  if (kind == ColumnRule::Kind::blob) return to_blob(column, field);
  Result<TextValue> value = kind == ColumnRule::Kind::declared
                                ? conversions_[column].from_text(field.text)
                                : to_inferred_number(column, field.text);
  if (!value) return failed_on_line(line(), std::move(value.error()));
  return value;
}

Result<TextValue> CsvRows::to_blob(std::size_t column, const CsvField& field) {
  const BlobForm form = plan_.rules[column].blob_form;
  const CsvColumn& described = plan_.layout.columns[column];
  if (std::optional<std::string> bytes = read_csv_blob(field, form)) {
    converted_[column] = std::move(*bytes);
    return TextValue{.kind = TextValue::Kind::blob, .text = converted_[column]};
  }
  if (form == BlobForm::base64 || form == BlobForm::hex)
    return blob_misfit(plan_.options, described, line(), field.text, form);
  if (!strays_[column] && (!described.type.empty() || is_spelled_number(field.text)))
    strays_[column].note(line(), field.text);
  return text_value(field.text);
}

Result<TextValue> CsvRows::to_inferred_number(std::size_t column, std::string_view field) {
  if (is_short_integer(field)) return TextValue{.kind = TextValue::Kind::integer, .text = field};
  const std::string_view text = trim_blanks(field);
  if (text.empty()) return TextValue{};
  const bool is_integer = plan_.rules[column].kind == ColumnRule::Kind::integer;
  if (is_spelled_infinity(text) && !is_integer)
    return TextValue{.kind = TextValue::Kind::real, .text = text};
  Result<std::optional<SpelledNumber>> read = conversions_[column].read_number(text);
  if (!read) return fail(read);
  std::optional<SpelledNumber>& number = *read;
  if (number) converted_[column] = std::move(number->plain);
  if (number && number->is_exact && (is_integer ? number->is_integer : number->fits_real)) {
    return TextValue{.kind = number->is_integer ? TextValue::Kind::integer : TextValue::Kind::real,
                     .text = converted_[column]};
  }
  const CsvColumn& described = plan_.layout.columns[column];
  const bool is_real = number && number->is_exact && is_integer;
  return fail(
      ErrorCode::malformed_request,
      shown_cell(text) + " does not fit the column " + quoted_name(described.name) +
          ", which the first rows have made " + described.type + ". Give it another type: " +
          plan_.options.spelled("types", std::string(column, ',') + (is_real ? "REAL" : "TEXT")) +
          ".");
}

std::vector<std::string> CsvRows::notes() const {
  std::vector<std::string> notes = plan_.notes;
  records_.append_notes(notes);
  plan_.escapes.append_notes(plan_.options, notes);
  for (std::size_t i = 0; i < strays_.size(); ++i) {
    if (!strays_[i]) continue;
    const CsvColumn& column = plan_.layout.columns[i];
    const std::string what = column.type.empty()
                                 ? " stay text, because it has no type"
                                 : " stay text on SQLite, although it is " + column.type;
    notes.push_back("Values for the column " + quoted_name(column.name) + what + ", first " +
                    shown_cell(strays_[i].text) + " on line " + std::to_string(strays_[i].line) +
                    ".");
  }
  return notes;
}

}  // namespace quorate
