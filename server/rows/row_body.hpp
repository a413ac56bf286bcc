// Decodes a row sent by a client: a JSON object with the column names as keys.
#pragma once

#include <string>
#include <vector>

#include "common/json/json_value.hpp"
#include "core/data/table_description.hpp"
#include "core/util/error.hpp"
#include "server/json/json_pointer.hpp"
#include "server/rows/row_layout.hpp"
#include "server/rows/row_precondition.hpp"
#include "server/rows/row_sql.hpp"

namespace quorate {

// Error: malformed_request, also for a generated column or one that the table does not have. The
// message names the column.
// A key that the database always generates can be sent for a row that exists, but not for a new
// one.
enum class RowUse { insertion, change };
Result<ColumnValues> decode_row(const JsonPointer& place, JsonValue& body,
                                const TableDescription& table, const RowLayout& layout, RowUse use);

// Whether a column of the key has another value in `values`.
bool differs_from_key(const ColumnValues& values, const RowLayout& layout, const Row& key);

// Removes the key and, if the row already exists, the version. Clients may send both back as they
// read them, but not change them. Error: malformed_request, naming the column that differs from the
// path or from If-Match.
Result<ColumnValues> without_identity(ColumnValues values, const RowLayout& layout, const Row& key,
                                      const RowPrecondition& precondition);

// Returns all columns that a client may set, in table order. Excludes the key, the version and
// generated columns.
std::vector<std::string> writable_columns(const TableDescription& table, const RowLayout& layout);

}  // namespace quorate
