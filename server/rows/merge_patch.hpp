// JSON Merge Patch (RFC 7396) for the columns of a row that are declared as JSON.
#pragma once

#include <string>
#include <vector>

#include "base/json/json_value.hpp"
#include "server/http/http_message.hpp"
#include "server/json/json_reader.hpp"
#include "server/rows/row_layout.hpp"
#include "server/rows/row_sql.hpp"

namespace quorate {

bool is_merge_patch(const HttpRequest& request);

// Returns the fields of the body that are merged into what their columns store.
JsonValue::Object patches_in(JsonValue& body, const RowLayout& layout);

// Replaces the values of those columns. `row` starts with layout.columns. Error: limit_exceeded,
// for a stored document beyond the limits.
Result<ColumnValues> with_patches(ColumnValues values, const JsonValue::Object& patches,
                                  const RowLayout& layout, const Row& row, JsonLimits limits);

}  // namespace quorate
