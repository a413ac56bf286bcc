// How the fields of a CSV file become the values of a table.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/sql/sql_lexer.hpp"
#include "common/csv/csv_layout.hpp"
#include "common/csv/formula_escapes.hpp"
#include "common/values/column_conversion.hpp"

namespace quorate {

struct ColumnRule {
  enum class Kind : std::uint8_t {
    // The database gets the text.
    text,
    // It has the conversion of its type.
    declared,
    // Its type was inferred, so it takes only what that type does not change.
    integer,
    real,
    blob,
  };
  Kind kind = Kind::text;
  ColumnSpelling spelling = {};
  BlobForm blob_form = BlobForm::literal;
};

struct CsvPlan {
  CsvOptions options;
  // Each column has its type.
  CsvLayout layout;
  SqlDialect dialect = SqlDialect::sqlite;
  // As the rows that were surveyed have left it.
  FormulaEscapes escapes = {};
  // One for each column.
  std::vector<ColumnRule> rules = {};
  std::vector<std::string> notes = {};
};

std::string create_table_sql(const CsvPlan& plan, const std::string& table);
// Has a placeholder for each column.
std::string insert_sql(const CsvPlan& plan, const std::string& table);

// Knows the spelling only as far as the options and the separator show it. Files with semicolons
// come from where 1.234 is a thousand.
ColumnConversion conversion_of(const CsvColumn& column, const CsvLayout& layout,
                               const CsvOptions& options, SqlDialect dialect);

// Returns a note that names the columns of a new table.
std::string describe_new_columns(const CsvPlan& plan);
// Returns false if the header is certainly no row: it has only words, and only numbers are below.
bool may_header_be_row(const CsvPlan& plan);

// Names the line of a value that could not be converted.
std::unexpected<Error> failed_on_line(std::uint64_t line, Error error);

}  // namespace quorate
