// Building blocks for decoding request bodies. Errors are malformed_request unless noted otherwise,
// and their messages start with the JSON pointer of the value.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json/json_value.hpp"
#include "base/util/error.hpp"
#include "core/cluster/cluster_config.hpp"
#include "protocol/sql/query.hpp"
#include "server/json/json_pointer.hpp"
#include "server/json/json_reader.hpp"

namespace quorate {

std::unexpected<Error> malformed(const JsonPointer& place, std::string_view problem);
std::unexpected<Error> wrong_type(const JsonPointer& place, const JsonValue& value,
                                  std::string_view wanted);
std::unexpected<Error> unknown_field(const JsonPointer& place, std::string_view name,
                                     std::string_view known);
// Returns limit_exceeded: "{place} {what}; the limit is {limit}."
std::unexpected<Error> too_large(const JsonPointer& place, std::string_view what,
                                 std::size_t limit);

Result<JsonValue::Object*> expect_object(const JsonPointer& place, JsonValue& value);
Result<std::int64_t> expect_integer(const JsonPointer& place, const JsonValue& value,
                                    std::int64_t low, std::int64_t high);
Result<bool> expect_boolean(const JsonPointer& place, const JsonValue& value);
// Decodes a query parameter that is "true" or "false".
Result<bool> expect_flag(const JsonPointer& place, JsonValue& value);
// Moves the string out of `value`.
Result<std::string> expect_string(const JsonPointer& place, JsonValue& value);

// Moves at most `most` names of tables out of an array. `wanted` describes it for an error.
Result<std::vector<std::string>> expect_tables(const JsonPointer& place, JsonValue& value,
                                               std::size_t most, std::string_view wanted);
// Decodes the text of an SQL statement. Errors: also limit_exceeded, if it is longer than
// limits.sql_bytes.
Result<std::string> expect_sql(const JsonPointer& place, JsonValue& value,
                               const CoreLimits& limits);

// Decodes "timeout_ms": from 1 to limits.max_timeout.
Result<std::chrono::milliseconds> expect_timeout(const JsonPointer& place, const JsonValue& value,
                                                 const CoreLimits& limits);

// Decodes "consistency": "local", "leader" or "linearizable".
Result<ReadConsistency> expect_consistency(const JsonPointer& place, JsonValue& value);

// Decodes "mode": "quorum" or "dual_write".
Result<ConsistencyMode> expect_mode(const JsonPointer& place, JsonValue& value);

// For loops over the members of an object: stores the value in `target`, or the error in `error`.
template <typename T, typename Target>
void store(Result<T> result, Target& target, std::optional<Error>& error) {
  if (result) {
    target = std::move(*result);
  } else {
    error = std::move(result.error());
  }
}

// A field that an object may have. `decode(place, value, arguments...)` returns what is stored in
// `target`, which must outlive the field.
struct JsonField {
  template <typename Target, typename Decode, typename... Arguments>
  JsonField(std::string_view field_name, Target& target, Decode decode, Arguments... arguments)
      : name(field_name),
        take([=, &target](const JsonPointer& place, JsonValue& value, std::optional<Error>& error) {
          store(decode(place, value, arguments...), target, error);
        }) {}

  std::string_view name;
  std::function<void(const JsonPointer&, JsonValue&, std::optional<Error>&)> take;
};

// Decodes an object that has no other fields than these. Returns the first error. Building the
// list allocates, so the bodies of transactions and queries have loops of their own.
Result<void> decode_fields(const JsonPointer& place, JsonValue& value,
                           const std::vector<JsonField>& fields);
// The same for the text of a body. Errors: also those of read_json().
Result<void> decode_body(std::string_view text, const JsonLimits& limits,
                         const std::vector<JsonField>& fields);

}  // namespace quorate
