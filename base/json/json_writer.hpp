// Writes JSON straight into a string, without building a tree: results can be large, and writing
// them is on the hot path.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/data/value.hpp"
#include "base/json/json_value.hpp"

namespace quorate {

// How to write 64-bit integers: as numbers, or as strings for clients that would lose digits.
enum class IntegerStyle { number, string };

// Appends a JSON string. Bytes that are not valid UTF-8 become U+FFFD, so use it for messages and
// names, not for data.
void append_json_string(std::string& out, std::string_view text);
// Lossless variant: returns false and leaves `out` unchanged if the text is not valid UTF-8.
bool try_append_json_string(std::string& out, std::string_view text);

void append_json_integer(std::string& out, std::int64_t value,
                         IntegerStyle style = IntegerStyle::number);
void append_json_integer(std::string& out, std::uint64_t value);

// Appends an SQL value. NULL becomes null. Integers are exact. Reals have the fewest digits that
// round-trip, and always a point or an exponent; infinities become {"real":"Infinity"} and
// {"real":"-Infinity"}. Text becomes a string, or {"base64":"...","text":true} if it is not valid
// UTF-8. BLOBs become {"base64":"..."}. decode_value() reads all of these back.
void append_json_value(std::string& out, const Value& value, IntegerStyle style);

// Appends a document as it was parsed, without white space.
void append_json(std::string& out, const JsonValue& value);

// Appends an array of strings: ["a","b"]
void append_json_strings(std::string& out, const std::vector<std::string>& texts);

}  // namespace quorate
