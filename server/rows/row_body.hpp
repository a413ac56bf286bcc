// Decodes a row sent by a client: a JSON object with the column names as keys.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/json/json_value.hpp"
#include "base/util/error.hpp"
#include "common/values/column_conversion.hpp"
#include "protocol/sql/table_description.hpp"
#include "server/json/json_pointer.hpp"
#include "server/rows/row_layout.hpp"
#include "server/rows/row_precondition.hpp"
#include "server/rows/row_sql.hpp"

namespace quorate {

// A key that the database always generates can be sent for a row that exists, but not for a new
// one.
enum class RowUse { insertion, change };

// Decodes the rows of one request, whose columns are each spelled in one way.
class RowDecoder {
 public:
  // The table and the layout must outlive it. See ConversionOptions for `accepts_all`.
  RowDecoder(const TableDescription& table, const RowLayout& layout, RowUse use, bool accepts_all)
      : table_(table), layout_(layout), use_(use), accepts_all_(accepts_all) {}

  // If there are several rows, call it with each before any is decoded.
  void learn_from(JsonValue& row);
  // Errors, which name the column: malformed_request, also for a generated column or one that the
  // table does not have; constraint_failed for a new row without its key.
  Result<ColumnValues> decode(const JsonPointer& root, JsonValue& row);

 private:
  ColumnConversion& conversion_of(const ColumnDescription& column);

  const TableDescription& table_;
  const RowLayout& layout_;
  const RowUse use_;
  const bool accepts_all_;
  std::map<const ColumnDescription*, ColumnConversion> conversions_;
};

// Whether a column of the key has another value in `values`.
bool differs_from_key(const ColumnValues& values, const RowLayout& layout, const Row& key);

// Removes the key and, if the row already exists, the version. Clients may send both back as they
// read them, but not change them. Error: malformed_request, naming the column that differs from the
// path or from the version in If-Match.
Result<ColumnValues> without_identity(ColumnValues values, const RowLayout& layout, const Row& key,
                                      const RowPrecondition& precondition);

// Returns all columns that a client may set, in table order. Excludes the key, the version and
// generated columns.
std::vector<std::string> writable_columns(const TableDescription& table, const RowLayout& layout);

}  // namespace quorate
