// How a column that is declared as JSON stores a value, so that it comes back as it was sent.
#pragma once

#include <string_view>

#include "common/json/json_value.hpp"
#include "core/data/value.hpp"
#include "core/sql/sql_lexer.hpp"
#include "core/util/error.hpp"
#include "server/json/json_pointer.hpp"

namespace quorate {

bool is_json_column_type(std::string_view declared);

// Errors: those of decode_value().
Result<Value> decode_for_json_column(const JsonPointer& place, JsonValue& value,
                                     SqlDialect dialect);

}  // namespace quorate
