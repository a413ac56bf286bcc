// Turns a value of JSON into a column's. A column that is declared as JSON stores it so that it
// comes back as it was sent.
#pragma once

#include <string_view>

#include "base/data/value.hpp"
#include "base/json/json_value.hpp"
#include "base/util/error.hpp"
#include "common/values/column_conversion.hpp"
#include "server/json/json_pointer.hpp"

namespace quorate {

bool is_json_column_type(std::string_view declared);

// Errors: those of decode_value() and of the conversion, with the place.
Result<Value> decode_for_column(const JsonPointer& place, JsonValue& value,
                                ColumnConversion& column);

// Lets the value show how its column is spelled, and leaves it unchanged.
void learn_spelling(JsonValue& value, ColumnConversion& column);

}  // namespace quorate
