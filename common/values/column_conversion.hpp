// Turns a user's value into a column's, for CSV, NDJSON, the rows API and its filters. A value
// becomes the column's declared type exactly, or is refused. docs/reference/values.md has the
// rules.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/data/value.hpp"
#include "base/util/error.hpp"
#include "common/values/column_kind.hpp"
#include "common/values/column_spelling.hpp"

namespace quorate {

// A value without a copy of its text.
struct TextValue {
  enum class Kind : std::uint8_t { null, text, integer, real, blob };
  Kind kind = Kind::null;
  // A number is written as in JSON, or is an infinity. A BLOB is its bytes.
  std::string_view text = {};
};

struct ConversionOptions {
  SqlDialect dialect = SqlDialect::sqlite;
  // What cannot be converted is passed to the database as it is.
  bool accepts_all = false;
  // Messages name these: that option, and what decides an ambiguous number.
  std::string accept_option = "conversions=accept";
  std::string decimal_advice = "Send it as a JSON number.";
};

// Errors: malformed_request, which names the value and the column. constraint_failed for a NULL in
// a key.
class ColumnConversion {
 public:
  ColumnConversion(std::string name, std::string type, ConversionOptions options,
                   bool is_key = false);

  // The result is valid until the next call. It is text wherever the database converts that
  // exactly.
  Result<TextValue> from_text(std::string_view text);
  Result<Value> from_value(Value value);
  // For a number of JSON, whose digits a double may not have.
  Result<Value> from_digits(std::string_view digits);
  Result<TextValue> from_null() const;
  // Returns nullopt if the text is no number, and applies no type.
  Result<std::optional<SpelledNumber>> read_number(std::string_view text);

  // Whether the last value has failed only because the spelling is neither known nor settled.
  bool is_undecided() const { return is_undecided_; }
  ColumnSpelling& spelling() { return spelling_; }
  ColumnKind kind() const { return kind_; }
  const std::string& type() const { return type_; }
  SqlDialect dialect() const { return options_.dialect; }

 private:
  Result<TextValue> to_number(std::string_view text);
  Result<TextValue> fit_number(std::string_view text, SpelledNumber number);
  Result<TextValue> to_date(std::string_view text);
  Result<TextValue> check_affinity(std::string_view text) const;
  std::unexpected<Error> misspelled(std::string_view text, Misspelling fault);
  // Returns the text itself if everything is accepted.
  Result<TextValue> refuse(std::string_view text, const std::string& why) const;
  std::string subject() const;

  std::string name_;
  std::string type_;
  ConversionOptions options_;
  ColumnKind kind_;
  bool is_key_;
  ColumnSpelling spelling_;
  bool is_undecided_ = false;
  std::string converted_;
};

// Copies it.
Value to_value(const TextValue& value);

}  // namespace quorate
