#include "common/csv/csv_survey.hpp"

#include <set>
#include <utility>

#include "common/csv/csv_formulas.hpp"
#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"

namespace quorate {
namespace {

using Example = ColumnSurvey::Example;

bool is_blob_type(std::string_view declared) {
  return to_upper(declared).contains("BLOB") || equal_ignoring_case(declared, "bytea");
}

// For a column that is not numeric.
Result<ColumnRule> plan_declared(const CsvPlan& plan, const CsvColumn& column,
                                 const BlobSurvey& blobs) {
  const std::string type = to_upper(column.type);
  if (type == "BOOL" || type == "BOOLEAN") return ColumnRule{.kind = ColumnRule::Kind::boolean};
  const bool takes_anything = type.empty() || type == "ANY";
  if (plan.options.blobs == BlobForm::text || (!takes_anything && !is_blob_type(type)))
    return ColumnRule{};
  const Result<BlobForm> form =
      takes_anything ? BlobForm::literal : blobs.form(plan.options, column);
  if (!form) return fail(form);
  return ColumnRule{.kind = ColumnRule::Kind::blob, .blob_form = *form};
}

// Chooses the column's decimal mark. Returns the error if its numbers have no certain meaning.
Result<void> choose_mark(const CsvPlan& plan, const CsvColumn& column, const ColumnSurvey& survey,
                         std::optional<char> of_file, ColumnRule& rule) {
  std::optional<char>& mark = rule.decimal_mark;
  mark = plan.options.decimal_mark;
  if (!mark && (survey.point.misfit || survey.comma.misfit)) {
    const bool is_comma_first =
        !survey.comma.misfit ||
        (survey.point.misfit && survey.point.misfit.line < survey.comma.misfit.line);
    mark = is_comma_first ? ',' : '.';
  }
  if (!mark && survey.ambiguous) {
    mark = of_file;
    if (!mark && !survey.ambiguous_comma && presumes_decimal_point(plan.layout.syntax, column))
      mark = '.';
    const Example& shown = survey.ambiguous_comma ? survey.ambiguous_comma : survey.ambiguous;
    if (!mark)
      return csv_line_error(shown.line, ": " + explain_ambiguous(plan.options, column, shown.text));
  }
  // An export has 1.234 for a fraction, and may have a text such as 1,5 beside it.
  if (const Example& shown = survey.ambiguous_point;
      shown && mark == ',' && !plan.options.decimal_mark && plan.layout.syntax.separator == ',')
    return csv_line_error(shown.line, ": " + explain_ambiguous(plan.options, column, shown.text));
  const Example& misfit = survey.with(mark.value_or('.')).misfit;
  if (!misfit) return {};
  return csv_line_error(misfit.line, ": " + explain_other_mark(column, misfit.text, *mark));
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

// Sets the type of the column if it has none, and returns its rule.
Result<ColumnRule> plan_column(CsvPlan& plan, CsvColumn& column, const ColumnSurvey& survey,
                               const BlobSurvey& blobs, std::optional<char> mark_of_file) {
  if (plan.options.keeps_text) {
    if (plan.layout.is_new_table && column.type.empty()) column.type = "TEXT";
    return ColumnRule{};
  }
  if (plan.layout.is_new_table && column.type.empty() && blobs.has_only_literals() &&
      plan.options.blobs != BlobForm::text)
    column.type = "BLOB";
  const bool is_inferred = plan.layout.is_new_table && column.type.empty();
  if (!is_inferred && !is_numeric_type(column.type)) return plan_declared(plan, column, blobs);
  ColumnRule rule{.kind = ColumnRule::Kind::declared_number};
  const Result<void> certain = choose_mark(plan, column, survey, mark_of_file, rule);
  if (!certain && !is_inferred) return fail(certain);
  const ColumnSurvey::Reading& reading = survey.with(rule.decimal_mark.value_or('.'));
  const std::string subject = "The column " + quoted_name(column.name);
  if (is_inferred) {
    column.type = "TEXT";
    if (survey.numbers == 0 || survey.numbers < survey.texts) return ColumnRule{};
    if (const Example* const obstacle = find_obstacle(survey, reading)) {
      plan.notes.push_back(subject + " is TEXT, to keep " + shown_cell(obstacle->text) +
                           " on line " + std::to_string(obstacle->line) + " as it is.");
      return ColumnRule{};
    }
    if (!certain) {
      plan.notes.push_back(subject + " is TEXT. " + certain.error().message);
      return ColumnRule{};
    }
    column.type = reading.fraction ? "REAL" : "INTEGER";
    rule.kind = reading.fraction ? ColumnRule::Kind::real : ColumnRule::Kind::integer;
    if (reading.has_odd_padding()) note_padding(plan, subject, reading.padded);
  }
  const bool has_commas = rule.decimal_mark == ',' && reading.fraction;
  if (const Example& shown = has_commas ? reading.fraction : reading.grouped) {
    const auto number = read_csv_number(shown.text, rule.decimal_mark.value_or('.'));
    plan.notes.push_back(
        subject + (has_commas ? " has decimal commas" : " has thousands separators") +
        (number ? ": " + shown_cell(shown.text) + " is " + number->plain : "") + ".");
  }
  return rule;
}

void note_layout(CsvPlan& plan) {
  const CsvLayout& layout = plan.layout;
  if (layout.syntax.separator != ',' && !plan.options.separator)
    plan.notes.push_back("The separator is a " +
                         std::string(separator_name(layout.syntax.separator)) + ".");
  if (layout.syntax.skips_spaces) plan.notes.emplace_back("Skipped the spaces after separators.");
  if (!layout.other_reading.empty()) plan.notes.push_back(layout.other_reading);
  for (const std::size_t field : layout.generated_fields) {
    plan.notes.push_back("Skipped the values of " + quoted_name(layout.header[field]) +
                         ", which the table computes itself.");
  }
  if (layout.is_new_table && !layout.header.empty() && is_csv_number(layout.header.front())) {
    plan.notes.push_back("Line " + std::to_string(layout.header_line) +
                         " is taken for the header. If it is a row, use " +
                         plan.options.spelled("header_line", "0") + ".");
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
  records_.emplace(layout_, options_);
  escapes_ = FormulaEscapes(layout_, options_);
  columns_.resize(layout_.columns.size());
  blobs_.resize(layout_.columns.size());
  for (std::size_t i = 0; i < layout_.columns.size(); ++i) {
    const std::string& type = layout_.columns[i].type;
    if (layout_.is_new_table || is_numeric_type(type)) numeric_columns_.push_back(i);
    if (layout_.is_new_table || is_blob_type(type)) blob_columns_.push_back(i);
    guards_.emplace_back(layout_.columns[i], layout_, target_.dialect, options_);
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
    const std::vector<CsvField>& fields = (*record)->fields;
    const auto field_of = [&](std::size_t column) {
      const std::size_t field = layout_.columns[column].field;
      return field < fields.size() ? fields[field] : CsvField{};
    };
    for (std::size_t i = 0; i < guards_.size(); ++i) {
      std::string_view value = field_of(i).text;
      if (is_escaped && is_escaped_formula(value)) value.remove_prefix(1);
      if (auto kept = guards_[i].check((*record)->line, value); !kept) return kept;
    }
    for (const std::size_t i : numeric_columns_) columns_[i].add((*record)->line, field_of(i).text);
    for (const std::size_t i : blob_columns_) blobs_[i].add((*record)->line, field_of(i));
  }
}

std::optional<char> CsvSurvey::mark_of_file() const {
  std::set<char> marks;
  for (const ColumnSurvey& column : columns_) {
    const std::optional<char> mark = column.evident_mark();
    if (mark && find_obstacle(column, column.with(*mark)) == nullptr) marks.insert(*mark);
  }
  return marks.size() == 1 ? std::optional(*marks.begin()) : std::nullopt;
}

Result<CsvPlan> CsvSurvey::plan() {
  if (auto begun = records_ ? Result<void>() : begin(false); !begun) return fail(begun);
  if (auto certain = escapes_.check(options_); !certain) return fail(certain);
  CsvPlan plan{
      .options = options_, .layout = layout_, .dialect = target_.dialect, .escapes = escapes_};
  plan.layout.columns.clear();
  note_layout(plan);
  const std::optional<char> mark = mark_of_file();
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
    const Result<ColumnRule> rule = plan_column(plan, column, columns_[i], blobs_[i], mark);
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
