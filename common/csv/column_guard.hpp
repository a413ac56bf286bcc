// Refuses the values that the database would silently change because of their column's type.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/csv/csv_layout.hpp"
#include "core/data/value.hpp"
#include "core/sql/sql_lexer.hpp"

namespace quorate {

// Whether a declared type is one for numbers. SQLite also makes numbers in columns of most others.
bool is_numeric_type(std::string_view declared);

class ColumnGuard {
 public:
  ColumnGuard(const CsvColumn& column, const CsvLayout& layout, SqlDialect dialect,
              const CsvOptions& options);

  // Error: malformed_request, which names the line, the column and the option that accepts it.
  Result<void> check(std::uint64_t line, std::string_view text) const;
  // The same for a value that has a type, and whose text only the database reads. The error does
  // not name the line.
  Result<void> check(const Value& value) const;

 private:
  enum class Risk : std::uint8_t {
    none,
    // Any text that looks like a number becomes one.
    text,
    // Integers are rounded: those beyond 64 bits, all to a double, or all to a float.
    long_integer,
    double_precision,
    single_precision,
  };

  static Risk risk_of(std::string_view declared, SqlDialect dialect, bool is_new_table);
  // Returns what the database would store if that is something else; otherwise nothing.
  std::string changed(std::string_view text) const;
  std::string explain(std::string_view text, const std::string& stored) const;

  Risk risk_ = Risk::none;
  // The column and the option, for the message.
  std::string subject_;
  std::string option_;
};

}  // namespace quorate
