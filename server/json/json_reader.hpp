// Reads JSON (RFC 8259) strictly: every value is either kept exactly or rejected.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>

#include "base/json/json_value.hpp"
#include "base/util/error.hpp"
#include "base/util/live.hpp"
#include "server/json/parameter_rows_json.hpp"

namespace quorate {

struct JsonLimits {
  // Maximum nesting of arrays and objects.
  Live<std::size_t> depth = 64;
  // Maximum number of values in the document, not counting rows of parameters.
  Live<std::size_t> values = 2'000'000;
  // Long numbers become a JsonNumber.
  bool keeps_digits = false;
};

// An object member whose array is read as rows of parameters (JsonValue::Rows), not as a tree.
struct JsonRowsMember {
  // Name of the member, at any depth. Empty if there is none.
  std::string_view name;
  ParameterRowsLimits limits;
};

// Parses `text`. Errors: malformed_request for invalid JSON or UTF-8, an integer that does not fit
// into a signed 64-bit integer, a number too large for a double, or a duplicate name in an object;
// limit_exceeded for too many levels or values. The message says what is wrong, and where if the
// JSON is invalid.
Result<JsonValue> read_json(std::string_view text, const JsonLimits& limits,
                            const JsonRowsMember& rows = {});

// An incremental read_json(), so that other work can run while a long text is parsed. The text and
// the limits must outlive it.
class IncrementalJsonReader {
 public:
  IncrementalJsonReader(std::string_view text, const JsonLimits& limits,
                        const JsonRowsMember& rows = {});
  ~IncrementalJsonReader();

  // Parses up to `bytes` more bytes; `bytes` must not be 0. Returns false when there is nothing
  // left to parse.
  bool read(std::size_t bytes);
  // Call once, after read() has returned false. Errors: as for read_json().
  Result<JsonValue> take();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// Returns the length of the value that `text` begins with, which must be valid, and of the white
// space after it.
std::size_t leading_json_bytes(std::string_view text);

// Reads a single row of parameters, which must be the whole text. Errors: as for read_json(). What
// is wrong with the row itself is reported by rows.failure().
Result<void> read_json_row(std::string_view text, const JsonLimits& limits,
                           ParameterRowsBuilder& rows);

}  // namespace quorate
