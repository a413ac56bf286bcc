#include "common/csv/csv_rows.hpp"

#include <utility>

#include "common/csv/csv_blob.hpp"
#include "common/csv/csv_formulas.hpp"
#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"

namespace quorate {
namespace {

CsvValue text_value(std::string_view text) {
  return {.kind = CsvValue::Kind::text, .text = text};
}

}  // namespace

CsvRows::CsvRows(CsvPlan plan)
    : plan_(std::move(plan)),
      records_(plan_.layout, plan_.options),
      row_{.values = std::vector<CsvValue>(plan_.rules.size())},
      converted_(plan_.rules.size()),
      strays_(plan_.rules.size()) {
  for (const CsvColumn& column : plan_.layout.columns)
    guards_.emplace_back(column, plan_.layout, plan_.dialect, plan_.options);
}

Result<const CsvRow*> CsvRows::next() {
  const Result<const CsvRecord*> record = records_.next();
  if (!record) return fail(record);
  if (*record == nullptr) return nullptr;
  row_.record = *record;
  const bool is_escaped = plan_.escapes.add(**record);
  if (auto certain = plan_.escapes.check(plan_.options); !certain) return fail(certain);
  const std::vector<CsvField>& fields = row_.record->fields;
  for (std::size_t i = 0; i < plan_.rules.size(); ++i) {
    const std::size_t place = plan_.layout.columns[i].field;
    const CsvField field = place < fields.size() ? fields[place] : CsvField{};
    const bool is_formula = is_escaped && is_escaped_formula(field.text);
    const std::string_view text = field.text.substr(is_formula ? 1 : 0);
    if (auto kept = guards_[i].check(line(), text); !kept) return fail(kept);
    const Result<CsvValue> value = is_formula ? text_value(text) : to_value(i, field);
    if (!value) return fail(value);
    row_.values[i] = *value;
  }
  return &row_;
}

Result<CsvValue> CsvRows::to_value(std::size_t column, const CsvField& field) {
  if (field.text.empty() && !field.is_quoted) return CsvValue{};
  const ColumnRule::Kind kind = plan_.rules[column].kind;
  if (kind == ColumnRule::Kind::text) return text_value(field.text);
  if (kind == ColumnRule::Kind::blob) return to_blob(column, field);
  if (is_short_integer(field.text)) {
    const bool is_inferred = kind == ColumnRule::Kind::integer || kind == ColumnRule::Kind::real;
    return CsvValue{.kind = is_inferred ? CsvValue::Kind::integer : CsvValue::Kind::text,
                    .text = field.text};
  }
  if (kind != ColumnRule::Kind::boolean) return to_number(column, field.text);
  // Both databases take these as text.
  if (equal_ignoring_case(trim_blanks(field.text), "true")) return text_value("1");
  if (equal_ignoring_case(trim_blanks(field.text), "false")) return text_value("0");
  strays_[column].note(line(), field.text);
  return text_value(field.text);
}

Result<CsvValue> CsvRows::to_blob(std::size_t column, const CsvField& field) {
  const BlobForm form = plan_.rules[column].blob_form;
  const CsvColumn& described = plan_.layout.columns[column];
  if (std::optional<std::string> bytes = read_csv_blob(field, form)) {
    converted_[column] = std::move(*bytes);
    return CsvValue{.kind = CsvValue::Kind::blob, .text = converted_[column]};
  }
  if (form == BlobForm::base64 || form == BlobForm::hex)
    return blob_misfit(plan_.options, described, line(), field.text, form);
  if (!strays_[column] && (!described.type.empty() || is_csv_number(field.text)))
    strays_[column].note(line(), field.text);
  return text_value(field.text);
}

Result<CsvValue> CsvRows::to_number(std::size_t column, std::string_view field) {
  const std::string_view text = trim_blanks(field);
  if (text.empty()) return CsvValue{};
  const ColumnRule::Kind kind = plan_.rules[column].kind;
  const bool is_integer = kind == ColumnRule::Kind::integer;
  if (is_csv_infinity(text) && !is_integer)
    return CsvValue{.kind = CsvValue::Kind::real, .text = text};
  Result<std::optional<CsvNumber>> read = read_number(column, text);
  if (!read) return fail(read);
  std::optional<CsvNumber>& number = *read;
  if (number) converted_[column] = std::move(number->plain);
  if (kind == ColumnRule::Kind::declared_number) {
    if (!number) strays_[column].note(line(), text);
    // SQLite does not always round a text to the nearest double. PostgreSQL may keep more digits.
    if (number && number->is_exact && !number->is_integer && plan_.dialect == SqlDialect::sqlite)
      return CsvValue{.kind = CsvValue::Kind::real, .text = converted_[column]};
    return text_value(number ? converted_[column] : field);
  }
  if (number && number->is_exact && (is_integer ? number->is_integer : number->fits_real)) {
    return CsvValue{.kind = number->is_integer ? CsvValue::Kind::integer : CsvValue::Kind::real,
                    .text = converted_[column]};
  }
  const CsvColumn& described = plan_.layout.columns[column];
  const bool is_real = number && number->is_exact && is_integer;
  return csv_line_error(
      line(),
      ": " + shown_cell(text) + " does not fit the column " + quoted_name(described.name) +
          ", which the first rows have made " + described.type + ". Give it another type: " +
          plan_.options.spelled("types", std::string(column, ',') + (is_real ? "REAL" : "TEXT")) +
          ".");
}

// Returns nullopt if the text is no number. The first value that shows the decimal mark sets it.
Result<std::optional<CsvNumber>> CsvRows::read_number(std::size_t column, std::string_view text) {
  std::optional<char>& mark = plan_.rules[column].decimal_mark;
  const CsvColumn& described = plan_.layout.columns[column];
  if (mark) {
    std::optional<CsvNumber> number = read_csv_number(text, *mark);
    if (number || !is_csv_number(text)) return number;
    return csv_line_error(line(), ": " + explain_other_mark(described, text, *mark));
  }
  std::optional<CsvNumber> point = read_csv_number(text, '.');
  std::optional<CsvNumber> comma = read_csv_number(text, ',');
  if (point && comma ? point->plain == comma->plain : !point && !comma) return point;
  if (point && comma &&
      (text.contains(',') || !presumes_decimal_point(plan_.layout.syntax, described)))
    return csv_line_error(line(), ": " + explain_ambiguous(plan_.options, described, text));
  mark = point ? '.' : ',';
  return point ? std::move(point) : std::move(comma);
}

std::vector<std::string> CsvRows::notes() const {
  std::vector<std::string> notes = plan_.notes;
  records_.append_notes(notes);
  plan_.escapes.append_notes(plan_.options, notes);
  for (std::size_t i = 0; i < strays_.size(); ++i) {
    if (!strays_[i]) continue;
    const CsvColumn& column = plan_.layout.columns[i];
    const std::string what = plan_.rules[i].kind == ColumnRule::Kind::declared_number
                                 ? " that are no numbers stay as they are"
                             : column.type.empty()
                                 ? " stay text, because it has no type"
                                 : " stay text on SQLite, although it is " + column.type;
    notes.push_back("Values for the column " + quoted_name(column.name) + what + ", first " +
                    shown_cell(strays_[i].text) + " on line " + std::to_string(strays_[i].line) +
                    ".");
  }
  return notes;
}

}  // namespace quorate
