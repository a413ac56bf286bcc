#include "common/csv/csv_plan.hpp"

#include <algorithm>

#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"

namespace quorate {

std::string create_table_sql(const CsvPlan& plan, const std::string& table) {
  std::string definitions;
  for (const CsvColumn& column : plan.layout.columns) {
    std::string type = column.type;
    // PostgreSQL's INTEGER and REAL have 32 bits.
    if (plan.dialect == SqlDialect::postgres && type != "TEXT")
      type = type == "REAL" ? "DOUBLE PRECISION" : type == "BLOB" ? "BYTEA" : "BIGINT";
    definitions += (definitions.empty() ? "" : ", ") + quoted_name(column.name) + " " + type;
  }
  return "CREATE TABLE " + quoted_name(table) + " (" + definitions + ")";
}

std::string insert_sql(const CsvPlan& plan, const std::string& table) {
  std::string names;
  std::string places;
  for (const CsvColumn& column : plan.layout.columns) {
    names += (names.empty() ? "" : ", ") + quoted_name(column.name);
    places += places.empty() ? "?" : ", ?";
  }
  return "INSERT INTO " + quoted_name(table) + " (" + names + ") VALUES (" + places + ")";
}

bool presumes_decimal_point(const CsvSyntax& syntax, const CsvColumn& column) {
  return syntax.separator != ';' && !to_upper(column.type).contains("INT");
}

std::string describe_new_columns(const CsvPlan& plan) {
  std::string names;
  for (const CsvColumn& column : plan.layout.columns)
    names += (names.empty() ? "" : ", ") + quoted_name(column.name);
  std::string note = "The columns of the new table are " + names + ".";
  if (plan.options.header_line || !may_header_be_row(plan)) return note;
  return note + " If these are values, drop the table and use " +
         plan.options.spelled("header_line", "0") + ".";
}

bool may_header_be_row(const CsvPlan& plan) {
  return !std::ranges::all_of(plan.layout.columns, [](const CsvColumn& column) {
    return (column.type == "INTEGER" || column.type == "REAL") && !column.header.empty() &&
           std::ranges::none_of(column.header, is_digit);
  });
}

std::string explain_ambiguous(const CsvOptions& options, const CsvColumn& column,
                              std::string_view value) {
  return shown_cell(value) + " in the column " + quoted_name(column.name) +
         " may have a decimal mark or a thousands separator. Name the decimal mark with " +
         options.spelled("decimal", "point") + " or " + options.spelled("decimal", "comma") + ".";
}

std::string explain_other_mark(const CsvColumn& column, std::string_view value, char decimal_mark) {
  return shown_cell(value) + " does not fit the column " + quoted_name(column.name) +
         ", whose numbers have a decimal " + (decimal_mark == '.' ? "point." : "comma.");
}

}  // namespace quorate
