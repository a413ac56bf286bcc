// How the fields of a CSV file become the values of a table.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/csv/csv_layout.hpp"
#include "common/csv/formula_escapes.hpp"
#include "core/sql/sql_lexer.hpp"

namespace quorate {

struct ColumnRule {
  enum class Kind : std::uint8_t {
    text,
    // Its type was inferred, so it takes only what that type does not change.
    integer,
    real,
    // The user has declared it numeric. The database gets text, and decides what to store.
    declared_number,
    // TRUE and FALSE become 1 and 0.
    boolean,
    blob,
  };
  Kind kind = Kind::text;
  // nullopt if no value has shown it yet.
  std::optional<char> decimal_mark = {};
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

// Returns true if 1.234 has a decimal point unless the file shows otherwise. Files with semicolons
// come from where it is a thousand, and a column of integers suggests that too.
bool presumes_decimal_point(const CsvSyntax& syntax, const CsvColumn& column);

// Returns a note that names the columns of a new table.
std::string describe_new_columns(const CsvPlan& plan);
// Returns false if the header is certainly no row: it has only words, and only numbers are below.
bool may_header_be_row(const CsvPlan& plan);

// Return sentences, without the line, about a value whose decimal mark is unknown or the wrong one.
std::string explain_ambiguous(const CsvOptions& options, const CsvColumn& column,
                              std::string_view value);
std::string explain_other_mark(const CsvColumn& column, std::string_view value, char decimal_mark);

}  // namespace quorate
