// Finds the separator and the header of a CSV file, and the column of each field.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/sql/sql_lexer.hpp"
#include "common/csv/csv_options.hpp"
#include "common/csv/csv_reader.hpp"
#include "protocol/sql/table_description.hpp"

namespace quorate {

// So much of the start of a file decides its layout.
inline constexpr std::size_t kCsvSampleBytes = 4UL * 1024 * 1024;

// The table that a file is loaded into. A new table has no columns.
struct CsvTarget {
  SqlDialect dialect = SqlDialect::sqlite;
  // Of the columns that can be written.
  std::vector<std::string> names = {};
  std::vector<std::string> types = {};
  // The names of the others.
  std::vector<std::string> generated = {};
  // The names for which is_nullable_key() holds, and is_required_key().
  std::vector<std::string> nullable_keys = {};
  std::vector<std::string> required_keys = {};

  static CsvTarget of(std::span<const ColumnDescription> columns, SqlDialect dialect);
  bool is_key(const std::string& name) const {
    return std::ranges::count(nullable_keys, name) != 0;
  }
};

struct CsvColumn {
  // Returns an empty field if the record ends before this column.
  CsvField field_in(const CsvRecord& record) const {
    return field < record.fields.size() ? record.fields[field] : CsvField{};
  }

  // Its position in a record.
  std::size_t field = 0;
  std::string name;
  // As the file has it; may be empty.
  std::string header = {};
  std::string type = {};
  bool is_key = false;
};

struct CsvLayout {
  CsvSyntax syntax;
  bool is_new_table = false;
  // 0 if there is none.
  std::uint64_t header_line = 0;
  // The rows begin after this line.
  std::uint64_t last_head_line = 0;
  // All fields of the header.
  std::vector<std::string> header = {};
  std::vector<bool> is_name_quoted = {};
  // The fields whose values the table computes itself.
  std::vector<std::size_t> generated_fields = {};
  // Empty if the file has no rows and no header.
  std::vector<CsvColumn> columns = {};
};

// `text` is the start of the file, or all of it if `is_whole`. Errors: malformed_request,
// also if the file can be read in two ways; limit_exceeded.
Result<CsvLayout> find_csv_layout(std::string_view text, bool is_whole, const CsvOptions& options,
                                  const CsvTarget& target);

}  // namespace quorate
