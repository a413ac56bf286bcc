#include "common/csv/csv_plan.hpp"

#include <algorithm>
#include <utility>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"

namespace quorate {

std::string create_table_sql(const CsvPlan& plan, const std::string& table) {
  std::string definitions;
  for (const CsvColumn& column : plan.layout.columns) {
    std::string type = column.type;
    // The rows API takes a column of this name for a counter, unless its type says otherwise.
    if (equal_ignoring_case(column.name, "version"))
      type = plan.dialect == SqlDialect::postgres ? "TEXT" : type.append(kDataTypeSuffix);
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

ColumnConversion conversion_of(const CsvColumn& column, const CsvLayout& layout,
                               const CsvOptions& options, SqlDialect dialect) {
  ColumnConversion conversion(
      column.name, column.type,
      {.dialect = layout.is_new_table ? SqlDialect::sqlite : dialect,
       .accepts_all = options.accepts_conversions,
       .accept_option = options.spelled("conversions", "accept"),
       .decimal_advice = "Name the decimal mark with " + options.spelled("decimal", "point") +
                         " or " + options.spelled("decimal", "comma") + "."},
      column.is_key);
  conversion.spelling().decimal_mark = options.decimal_mark;
  conversion.spelling().presumes_point &= layout.syntax.separator != ';';
  conversion.spelling().groups_with_point = options.decimal_mark || layout.syntax.separator != ',';
  return conversion;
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

std::unexpected<Error> failed_on_line(std::uint64_t line, Error error) {
  const Error named = csv_line_error(line, ": " + error.message).error();
  error.message = named.message;
  error.line = named.line;
  return std::unexpected(std::move(error));
}

}  // namespace quorate
