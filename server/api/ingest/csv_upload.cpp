#include "server/api/ingest/csv_upload.hpp"

#include "base/json/json_tree.hpp"
#include "base/util/hex.hpp"
#include "common/csv/csv_survey.hpp"

namespace quorate {
namespace {

constexpr std::size_t kPreviewRows = 20;

JsonTree previewed_value(const TextValue& value) {
  if (value.kind == TextValue::Kind::null) return {};
  if (value.kind == TextValue::Kind::blob) return "x'" + to_hex(value.text) + "'";
  return value.text;
}

}  // namespace

Result<CsvPlan> plan_csv_upload(const CsvStart& start, CsvOptions options, CsvTarget target) {
  CsvSurvey survey(std::move(options), std::move(target));
  Result<void> added = survey.add(start.text);
  if (added && start.following.empty()) added = survey.add({});
  if (!added) return fail(added);
  Result<CsvPlan> plan = survey.plan();
  if (plan && plan->rules.empty())
    return fail(ErrorCode::malformed_request, "The body must contain at least one row.");
  return plan;
}

Result<std::string> preview_csv_upload(const CsvPlan& plan, const CsvStart& start,
                                       const std::string& encoding) {
  CsvRows rows(plan);
  rows.add(start.text);
  if (start.following.empty()) rows.end();
  JsonTree first = JsonTree::array();
  std::uint64_t count = 0;
  while (true) {
    const Result<const CsvRow*> row = rows.next();
    if (!row) return fail(row);
    if (*row == nullptr) break;
    if (++count <= plan.options.skip_rows.value_or(0) || first.size() == kPreviewRows) continue;
    JsonTree& values = first.emplace_back(JsonTree::array());
    for (const TextValue& value : (*row)->values) values.push_back(previewed_value(value));
  }
  JsonTree skipped = JsonTree::array();
  for (const SkippedRow& row : rows.skipped())
    skipped.push_back({{"line", row.line}, {"reason", row.reason}});
  JsonTree columns = JsonTree::array();
  for (const CsvColumn& column : plan.layout.columns)
    columns.push_back({{"name", column.name}, {"header", column.header}, {"type", column.type}});
  return to_text({{"encoding", encoding},
                  {"separator", separator_name(plan.layout.syntax.separator)},
                  {"header_line", plan.layout.header_line},
                  {"skipped", std::move(skipped)},
                  {"columns", std::move(columns)},
                  {"rows", std::move(first)},
                  {"row_count", count},
                  {"complete", start.following.empty()},
                  {"notes", rows.notes()}});
}

}  // namespace quorate
