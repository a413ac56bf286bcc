// Keeps what a JSON column stores when a client sends it back as it was read. Several stored values
// read alike: a BLOB and the text {"base64":"aGk="}, NULL and the text null, or a word with and
// without quotes.
#pragma once

#include <string>

#include "server/rows/row_layout.hpp"

namespace quorate {

bool keeps_stored_json(const RowLayout& layout, const std::string& column);

// Takes two SQL expressions, and returns one: `stored` if it reads as `sent`, and otherwise `sent`.
// After those of `sent`, it has one more placeholder, for base64_of() the value that was sent.
std::string stored_or_sent(const std::string& stored, const std::string& sent);

// Returns NULL unless the value is a BLOB.
Value base64_of(const Value& sent);

}  // namespace quorate
