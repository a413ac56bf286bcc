// Reads SQL parameters from JSON: the inverse of append_json_value().
#pragma once

#include <string_view>

#include "base/data/value.hpp"
#include "base/json/json_value.hpp"
#include "base/util/error.hpp"
#include "core/cluster/cluster_config.hpp"
#include "server/json/json_pointer.hpp"

namespace quorate {

// Error text for a value in none of these forms.
inline constexpr std::string_view kParameterForms =
    "must be null, a boolean, a number, a string, {\"base64\":\"...\"} for a BLOB, "
    "{\"integer\":\"...\"} or {\"real\":\"Infinity\"}.";

// Decodes a single value. Accepts everything that append_json_value() writes, true and false (as 1
// and 0), and {"integer":"..."} for clients without 64-bit integers. Any other array or object is
// malformed_request.
Result<Value> decode_value(const JsonPointer& place, JsonValue& value);

// Decodes "params": an array, an object by name, or null for no parameters. Errors:
// malformed_request, limit_exceeded.
Result<Parameters> decode_parameters(const JsonPointer& place, JsonValue& value,
                                     const CoreLimits& limits);

}  // namespace quorate
