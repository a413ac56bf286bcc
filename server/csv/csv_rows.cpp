#include "server/csv/csv_rows.hpp"

#include <utility>

#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"

namespace quorate {
namespace {

// Whether SQLite keeps the field as text, although the column's type asks for something else.
bool stays_text(std::string_view type, std::string_view field) {
  if (equal_ignoring_case(type, "BLOB")) return true;
  return equal_ignoring_case(type.substr(0, 4), "BOOL") && !is_short_integer(field);
}

}  // namespace

CsvRows::CsvRows(CsvPlan plan)
    : plan_(std::move(plan)),
      records_(plan_.layout),
      row_{.values = std::vector<CsvValue>(plan_.rules.size())},
      numbers_(plan_.rules.size()),
      strays_(plan_.rules.size()) {}

Result<const CsvRow*> CsvRows::next() {
  const Result<const CsvRecord*> record = records_.next();
  if (!record) return fail(record);
  if (*record == nullptr) return nullptr;
  row_.record = *record;
  const std::vector<CsvField>& fields = row_.record->fields;
  for (std::size_t i = 0; i < plan_.rules.size(); ++i) {
    const std::size_t place = plan_.layout.columns[i].field;
    const CsvField field = place < fields.size() ? fields[place] : CsvField{};
    const ColumnRule::Kind kind = plan_.rules[i].kind;
    CsvValue& value = row_.values[i];
    if (field.text.empty() && !field.is_quoted) {
      value = {};
    } else if (kind == ColumnRule::Kind::text) {
      value = {.kind = CsvValue::Kind::text, .text = field.text};
      if (!strays_[i] && stays_text(plan_.layout.columns[i].type, field.text))
        strays_[i].note(line(), field.text);
    } else if (is_short_integer(field.text)) {
      const bool is_declared = kind == ColumnRule::Kind::declared_number;
      value = {.kind = is_declared ? CsvValue::Kind::text : CsvValue::Kind::integer,
               .text = field.text};
    } else {
      const Result<CsvValue> number = to_number(i, field.text);
      if (!number) return fail(number);
      value = *number;
    }
  }
  return &row_;
}

Result<CsvValue> CsvRows::to_number(std::size_t column, std::string_view field) {
  const std::string_view text = trim_blanks(field);
  if (text.empty()) return CsvValue{};
  Result<std::optional<CsvNumber>> read = read_number(column, text);
  if (!read) return fail(read);
  std::optional<CsvNumber>& number = *read;
  if (number) numbers_[column] = std::move(number->plain);
  const ColumnRule::Kind kind = plan_.rules[column].kind;
  if (kind == ColumnRule::Kind::declared_number) {
    if (!number) strays_[column].note(line(), text);
    return CsvValue{.kind = CsvValue::Kind::text, .text = number ? numbers_[column] : field};
  }
  const bool is_integer = kind == ColumnRule::Kind::integer;
  if (number && number->is_exact && (is_integer ? number->is_integer : number->fits_real)) {
    return CsvValue{.kind = number->is_integer ? CsvValue::Kind::integer : CsvValue::Kind::real,
                    .text = numbers_[column]};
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
  if (point && comma && (text.contains(',') || !presumes_decimal_point(plan_.layout.syntax)))
    return csv_line_error(line(), ": " + explain_ambiguous(plan_.options, described, text));
  mark = point ? '.' : ',';
  return point ? std::move(point) : std::move(comma);
}

std::vector<std::string> CsvRows::notes() const {
  std::vector<std::string> notes = plan_.notes;
  records_.append_notes(notes);
  if (records_.has_repeated_header() && plan_.layout.is_new_table) {
    notes.back() += " If line " + std::to_string(plan_.layout.header_line) + " is a row, use " +
                    plan_.options.spelled("header_line", "0") + ".";
  }
  for (std::size_t i = 0; i < strays_.size(); ++i) {
    if (!strays_[i]) continue;
    const CsvColumn& column = plan_.layout.columns[i];
    const std::string what = plan_.rules[i].kind == ColumnRule::Kind::text
                                 ? " stay text on SQLite, although it is " + column.type
                                 : " that are no numbers stay as they are";
    notes.push_back("Values for the column " + quoted_name(column.name) + what + ", first " +
                    shown_cell(strays_[i].text) + " on line " + std::to_string(strays_[i].line) +
                    ".");
  }
  return notes;
}

}  // namespace quorate
