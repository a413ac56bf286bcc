// A parsed JSON document. Integers are exact; the names in an object are unique and keep their
// order.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/data/parameter_rows.hpp"
#include "base/util/error.hpp"

namespace quorate {

struct JsonMember;

// Describes what is wrong with a row of parameters.
struct JsonRowFailure {
  // Index of the row, from 0.
  std::size_t row = 0;
  // Continues a message that starts with the location of the row: "/2 must be ..." or " must be
  // ...".
  std::string text;
  ErrorCode code = ErrorCode::malformed_request;
};

// An array of parameter lists.
struct JsonRows {
  ParameterRows rows;
  // Set if a row was invalid; `rows` is then empty.
  std::optional<JsonRowFailure> failure;
};

// A number as it was written, because neither an integer nor a double may have all of its digits.
struct JsonNumber {
  std::string text;
};

struct JsonValue {
  using Array = std::vector<JsonValue>;
  using Object = std::vector<JsonMember>;
  using Null = std::monostate;
  using Rows = std::shared_ptr<const JsonRows>;

  std::variant<Null, bool, std::int64_t, double, std::string, Array, Object, Rows, JsonNumber> data;

  template <typename T>
  T* as() {
    return std::get_if<T>(&data);
  }
};

struct JsonMember {
  std::string name;
  JsonValue value;
};

}  // namespace quorate
