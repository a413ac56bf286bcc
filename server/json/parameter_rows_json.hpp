// Builds rows of parameters from the events of a JSON parser, directly in their compact form,
// without a tree for each row. Accepts the same values as decode_value().
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/data/parameter_rows.hpp"
#include "base/json/json_value.hpp"
#include "base/util/error.hpp"

namespace quorate {

struct ParameterRowsLimits {
  std::size_t rows = 1'000'000;
  std::size_t values_per_row = kMaxParametersPerRow;
};

class ParameterRowsBuilder {
 public:
  explicit ParameterRowsBuilder(const ParameterRowsLimits& limits) : limits_(limits) {}

  // Parser events, in document order. Each top-level array or object is one row. All rows must have
  // the same form as the first: arrays of equal length, or objects with the same names in any
  // order.
  void null();
  void boolean(bool value);
  void integer(std::int64_t value);
  void real(double value);
  void string(std::string_view text);
  void start_array();
  void end_array() { close(); }
  void start_object();
  void key(std::string_view name);
  void end_object() { close(); }

  // Number of arrays and objects that are currently open.
  std::size_t depth() const { return depth_; }
  // The first error, if any. Events after it are ignored.
  const std::optional<JsonRowFailure>& failure() const { return failure_; }

  std::size_t count() const { return writer_.count(); }
  std::size_t size_bytes() const { return writer_.size_bytes(); }
  // Returns the rows so far; the last one must be complete. Later rows must have the same form.
  ParameterRows take();

 private:
  template <typename T>
  void add(const T& value);
  void write(JsonValue::Null) { writer_.put_null(); }
  void write(bool value) { writer_.put(std::int64_t{value ? 1 : 0}); }
  void write(std::int64_t value) { writer_.put(value); }
  void write(double value) { writer_.put(value); }
  void write(std::string_view text) { writer_.put_text(text); }
  void write(const Value& value) { writer_.put(value); }

  void begin_row(bool named);
  void end_row();
  bool begin_value();
  void choose_column(std::string_view name);
  void put_in_order();
  void end_tagged();
  void close();
  void fail(std::string text, ErrorCode code = ErrorCode::malformed_request);
  void fail_value(std::string_view problem);

  const ParameterRowsLimits limits_;
  ParameterRowsWriter writer_;
  std::optional<JsonRowFailure> failure_;
  std::size_t depth_ = 0;

  // The form of all rows, defined by the first one.
  bool has_form_ = false;
  bool named_ = false;
  std::size_t width_ = 0;
  ParameterRows::Names names_;
  // Column index by name.
  std::unordered_map<std::string, std::size_t> columns_;

  // State of the current row.
  std::size_t values_ = 0;
  // Column of the next value, or of the one just started.
  std::size_t column_ = 0;
  bool in_order_ = true;
  std::size_t row_begin_ = 0;
  // For each column, where its value starts in the writer's bytes, if the current row has one.
  std::vector<std::size_t> begins_;
  // For each column, where its value ends.
  std::vector<std::size_t> ends_;
  // For each column, the last row that has a value for it, counted from 1.
  std::vector<std::size_t> filled_in_;
  std::string scratch_;

  // The members of a tagged value such as {"base64": ...}.
  JsonValue::Object tagged_;
};

}  // namespace quorate
