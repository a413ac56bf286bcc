#include "common/csv/csv_survey.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "common/csv/csv_formulas.hpp"

namespace quorate {
namespace {

using Example = ColumnSurvey::Example;

bool is_blob_type(std::string_view declared) {
  return to_upper(declared).contains("BLOB") || equal_ignoring_case(declared, "bytea");
}

Result<ColumnRule> plan_declared(const CsvPlan& plan, const CsvColumn& column,
                                 const BlobSurvey& blobs, ColumnRule rule) {
  const std::string type = to_upper(column.type);
  const bool takes_anything = type.empty() || type == "ANY";
  if (plan.options.blobs == BlobForm::text || (!takes_anything && !is_blob_type(type))) return rule;
  const Result<BlobForm> form =
      takes_anything ? BlobForm::literal : blobs.form(plan.options, column);
  if (!form) return fail(form);
  return ColumnRule{.kind = ColumnRule::Kind::blob, .blob_form = *form};
}

// Chooses the column's decimal mark. Returns the error if its numbers have no certain meaning.
Result<void> choose_mark(const ColumnSurvey& survey, std::optional<char> of_file,
                         ColumnConversion& conversion) {
  const auto check = [](ColumnConversion reading, const Example& value) -> Result<void> {
    auto number = reading.read_number(value.text);
    return number ? Result<void>() : failed_on_line(value.line, std::move(number.error()));
  };
  std::optional<char>& mark = conversion.spelling().decimal_mark;
  if (!mark && (survey.point.misfit || survey.comma.misfit)) {
    const bool is_comma_first =
        !survey.comma.misfit ||
        (survey.point.misfit && survey.point.misfit.line < survey.comma.misfit.line);
    mark = is_comma_first ? ',' : '.';
  }
  if (!mark && survey.ambiguous) {
    mark = of_file;
    if (!mark && !survey.ambiguous_comma && conversion.spelling().presumes_point) mark = '.';
    if (!mark)
      return check(conversion, survey.ambiguous_comma ? survey.ambiguous_comma : survey.ambiguous);
  }
  conversion.spelling().groups_with_point |= survey.groups_with_point;
  if (survey.ambiguous_point) {
    if (auto certain = check(conversion, survey.ambiguous_point); !certain) return certain;
  }
  const Example& misfit = survey.with(mark.value_or('.')).misfit;
  return misfit ? check(conversion, misfit) : Result<void>();
}

// Returns the value that keeps a new column from being numeric, or null.
const Example* find_obstacle(const ColumnSurvey& survey, const ColumnSurvey::Reading& reading) {
  if (survey.text) return &survey.text;
  if (reading.inexact) return &reading.inexact;
  const Example& rest = reading.fraction ? reading.beyond_real : reading.doubtful;
  return rest ? &rest : nullptr;
}

// For the column that is planned next.
void note_padding(CsvPlan& plan, const std::string& subject, const Example& padded) {
  plan.notes.push_back(
      subject + " is REAL, so " + shown_cell(padded.text) + " on line " +
      std::to_string(padded.line) + " loses its last zero. If it is a version or a code, use " +
      plan.options.spelled("types", std::string(plan.rules.size(), ',') + "TEXT") + ".");
}

// Gives a new column the type that changes none of its values.
ColumnRule::Kind infer_type(CsvPlan& plan, CsvColumn& column, const ColumnSurvey& survey,
                            const ColumnSurvey::Reading& reading, const Result<void>& certain) {
  const std::string subject = "The column " + quoted_name(column.name);
  column.type = "TEXT";
  if (survey.numbers == 0 || survey.numbers < survey.texts) return ColumnRule::Kind::text;
  if (const Example* const obstacle = find_obstacle(survey, reading)) {
    plan.notes.push_back(subject + " is TEXT, to keep " + shown_cell(obstacle->text) + " on line " +
                         std::to_string(obstacle->line) + " as it is.");
    return ColumnRule::Kind::text;
  }
  if (!certain) {
    plan.notes.push_back(subject + " is TEXT. " + certain.error().message);
    return ColumnRule::Kind::text;
  }
  if (reading.padded && to_lower(column.name).contains("version")) {
    plan.notes.push_back(subject + " is TEXT, to keep the last zero of " +
                         shown_cell(reading.padded.text) + ".");
    return ColumnRule::Kind::text;
  }
  column.type = reading.fraction ? "REAL" : "INTEGER";
  if (reading.has_odd_padding()) note_padding(plan, subject, reading.padded);
  return reading.fraction ? ColumnRule::Kind::real : ColumnRule::Kind::integer;
}

void note_numbers(CsvPlan& plan, const CsvColumn& column, const ColumnSurvey::Reading& reading,
                  char mark) {
  const bool has_commas = mark == ',' && reading.fraction;
  const Example& shown = has_commas ? reading.fraction : reading.grouped;
  if (!shown) return;
  const auto number = read_spelled_number(shown.text, mark);
  plan.notes.push_back("The column " + quoted_name(column.name) +
                       (has_commas ? " has decimal commas" : " has thousands separators") +
                       (number ? ": " + shown_cell(shown.text) + " is " + number->plain : "") +
                       ".");
}

void note_layout(CsvPlan& plan) {
  const CsvLayout& layout = plan.layout;
  if (layout.syntax.separator != ',' && !plan.options.separator)
    plan.notes.push_back("The separator is a " +
                         std::string(separator_name(layout.syntax.separator)) + ".");
  if (layout.syntax.skips_spaces) plan.notes.emplace_back("Skipped the spaces after separators.");
  for (const std::size_t field : layout.generated_fields) {
    plan.notes.push_back("Skipped the values of " + quoted_name(layout.header[field]) +
                         ", which the table computes itself.");
  }
}

}  // namespace

Result<void> CsvSurvey::add(std::string_view text) {
  if (records_) return add_records(text, text.empty());
  start_ += text;
  if (!text.empty() && start_.size() <= kCsvSampleBytes) return {};
  return begin(text.empty());
}

Result<void> CsvSurvey::begin(bool is_whole) {
  Result<CsvLayout> layout = find_csv_layout(start_, is_whole, options_, target_);
  if (!layout) return fail(layout);
  layout_ = std::move(*layout);
  if (layout_.is_new_table && !options_.header_line && !layout_.header.empty() &&
      is_spelled_number(layout_.header.front())) {
    return csv_line_error(layout_.header_line,
                          " begins with a number. If it is a row, use " +
                              options_.spelled("header_line", "0") + ". If it is the header, use " +
                              options_.spelled("header_line", std::to_string(layout_.header_line)) +
                              ".");
  }
  records_.emplace(layout_, options_);
  escapes_ = FormulaEscapes(layout_, options_);
  columns_.resize(layout_.columns.size());
  blobs_.resize(layout_.columns.size());
  undecided_.resize(layout_.columns.size());
  for (std::size_t i = 0; i < layout_.columns.size(); ++i) {
    const CsvColumn& column = layout_.columns[i];
    conversions_.push_back(conversion_of(column, layout_, options_, target_.dialect));
    if (layout_.is_new_table || is_numeric(conversions_[i].kind())) numeric_columns_.push_back(i);
    if (layout_.is_new_table || is_blob_type(column.type)) blob_columns_.push_back(i);
  }
  return add_records(std::exchange(start_, {}), is_whole);
}

Result<void> CsvSurvey::add_records(std::string_view text, bool is_last) {
  records_->add(text);
  if (is_last) records_->end();
  while (true) {
    const Result<const CsvRecord*> record = records_->next();
    if (!record) return fail(record);
    if (*record == nullptr) return {};
    const bool is_escaped = escapes_.add(**record);
    for (std::size_t i = 0; i < conversions_.size(); ++i) {
      CsvField field = layout_.columns[i].field_in(**record);
      if (is_escaped && is_escaped_formula(field.text)) field.text.remove_prefix(1);
      if (auto fits = try_conversion(i, (*record)->line, field); !fits) return fits;
    }
    survey_numbers(**record);
    for (const std::size_t i : blob_columns_)
      blobs_[i].add((*record)->line, layout_.columns[i].field_in(**record));
  }
}

void CsvSurvey::survey_numbers(const CsvRecord& record) {
  bool has_number = false;
  for (const std::size_t i : numeric_columns_) {
    const std::uint64_t before = columns_[i].numbers;
    columns_[i].add(record.line, layout_.columns[i].field_in(record).text);
    has_number = has_number || columns_[i].numbers != before;
  }
  if (!std::exchange(has_row_, true) && !has_number && layout_.header_line != 0)
    units_line_ = record.line;
  totals_line_ = has_number ? record.line : 0;
  const auto label = std::ranges::find_if_not(record.fields, is_blank_cell, &CsvField::text);
  label_field_ = static_cast<std::size_t>(label - record.fields.begin());
}

Result<void> CsvSurvey::check_lone_text(std::size_t column, std::size_t place) const {
  const ColumnSurvey& survey = columns_[column];
  if (survey.texts != 1 || survey.numbers < 2 || !options_.types.empty()) return {};
  const bool is_total = records_->is_over() && survey.text.line == totals_line_ &&
                        layout_.columns[column].field == label_field_;
  if (!is_total && survey.text.line != units_line_) return {};
  return csv_line_error(survey.text.line,
                        std::string(" may be a row of ") + (is_total ? "totals: " : "units: ") +
                            shown_cell(survey.text.text) + " is the only text in the column " +
                            quoted_name(layout_.columns[column].name) +
                            ". Delete the line, or keep it as a row with " +
                            options_.spelled("types", std::string(place, ',') + "TEXT") + ".");
}

Result<void> CsvSurvey::try_conversion(std::size_t column, std::uint64_t line,
                                       const CsvField& field) {
  ColumnConversion& conversion = conversions_[column];
  Result<TextValue> fits = field.text.empty() && !field.is_quoted
                               ? conversion.from_null()
                               : conversion.from_text(field.text);
  if (fits) return {};
  if (field.text.empty() || !conversion.is_undecided())
    return failed_on_line(line, std::move(fits.error()));
  undecided_[column].note(line, field.text);
  return {};
}

ColumnSpelling CsvSurvey::spelling_of_file() {
  std::set<char> marks;
  for (const ColumnSurvey& column : columns_) {
    const std::optional<char> mark = column.evident_mark();
    if (mark && find_obstacle(column, column.with(*mark)) == nullptr) marks.insert(*mark);
  }
  std::set<DateOrder> orders;
  for (ColumnConversion& conversion : conversions_) {
    if (const auto order = conversion.spelling().date_order) orders.insert(*order);
  }
  return {.decimal_mark = marks.size() == 1 ? std::optional(*marks.begin()) : std::nullopt,
          .date_order = orders.size() == 1 ? std::optional(*orders.begin()) : std::nullopt};
}

Result<ColumnRule> CsvSurvey::plan_column(CsvPlan& plan, CsvColumn& column, std::size_t place,
                                          const ColumnSpelling& of_file) {
  const bool is_new = layout_.is_new_table && column.type.empty();
  if (options_.keeps_text) {
    if (is_new) column.type = "TEXT";
    return ColumnRule{};
  }
  if (is_new && blobs_[place].has_only_literals() && options_.blobs != BlobForm::text)
    column.type = "BLOB";
  const bool is_inferred = is_new && column.type.empty();
  if (is_inferred) {
    if (auto is_row = check_lone_text(place, plan.rules.size()); !is_row) return fail(is_row);
  }
  ColumnConversion conversion = conversion_of(column, layout_, options_, target_.dialect);
  ColumnSpelling& spelling = conversion.spelling();
  spelling.is_settled = true;
  spelling.date_order = conversions_[place].spelling().date_order;
  if (!spelling.date_order) spelling.date_order = of_file.date_order;
  ColumnRule rule{.kind = ColumnRule::Kind::declared};
  if (is_inferred || is_numeric(conversion.kind())) {
    const ColumnSurvey& survey = columns_[place];
    const Result<void> certain = choose_mark(survey, of_file.decimal_mark, conversion);
    if (!certain && !is_inferred) return fail(certain);
    const char mark = spelling.decimal_mark.value_or('.');
    if (is_inferred) rule.kind = infer_type(plan, column, survey, survey.with(mark), certain);
    if (rule.kind == ColumnRule::Kind::text) return rule;
    note_numbers(plan, column, survey.with(mark), mark);
  }
  if (const Example& first = undecided_[place]) {
    if (auto fits = conversion.from_text(first.text); !fits)
      return failed_on_line(first.line, std::move(fits.error()));
  }
  if (spelling.date_order && conversion.kind() == ColumnKind::date) {
    plan.notes.push_back("The dates of the column " + quoted_name(column.name) +
                         " begin with the " +
                         (spelling.date_order == DateOrder::day_first ? "day." : "month."));
  }
  rule.spelling = spelling;
  return is_inferred ? rule : plan_declared(plan, column, blobs_[place], rule);
}

Result<CsvPlan> CsvSurvey::plan() {
  if (auto begun = records_ ? Result<void>() : begin(false); !begun) return fail(begun);
  if (auto certain = escapes_.check(options_); !certain) return fail(certain);
  CsvPlan plan{
      .options = options_, .layout = layout_, .dialect = target_.dialect, .escapes = escapes_};
  plan.layout.columns.clear();
  note_layout(plan);
  const ColumnSpelling of_file = spelling_of_file();
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    CsvColumn column = layout_.columns[i];
    if (layout_.is_new_table && layout_.header_line != 0 && is_blank_cell(column.header)) {
      if (blobs_[i].is_empty() && columns_.size() > 1) continue;
      plan.notes.push_back("Field " + std::to_string(column.field + 1) +
                           " has no name in the header, and becomes " + column.name + ".");
    } else if (layout_.is_new_table && !column.header.contains(column.name) &&
               layout_.header_line != 0) {
      plan.notes.push_back("The name " + shown_cell(column.header) + " is repeated, and becomes " +
                           quoted_name(column.name) + ".");
    }
    const std::size_t place = plan.layout.columns.size();
    if (layout_.is_new_table && place < options_.types.size()) column.type = options_.types[place];
    const Result<ColumnRule> rule = plan_column(plan, column, i, of_file);
    if (!rule) return fail(rule);
    if (rule->blob_form == BlobForm::base64 && !options_.blobs && !blobs_[i].is_empty())
      plan.notes.push_back("The column " + quoted_name(column.name) + " is read as base64.");
    plan.rules.push_back(*rule);
    plan.layout.columns.push_back(std::move(column));
  }
  if (options_.types.size() > plan.rules.size()) {
    return fail(ErrorCode::malformed_request, "There are " + std::to_string(options_.types.size()) +
                                                  " types for " +
                                                  std::to_string(plan.rules.size()) + " columns.");
  }
  if (!options_.types.empty() && !layout_.is_new_table)
    plan.notes.emplace_back("The table exists, and keeps its own types.");
  return plan;
}

}  // namespace quorate
