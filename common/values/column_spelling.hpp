// How the values of one column write numbers and dates. 1,234 and 01/02/2024 have two readings, and
// the first value that has only one decides for the column.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "common/values/spelled_date.hpp"
#include "common/values/spelled_number.hpp"

namespace quorate {

enum class Misspelling : std::uint8_t {
  unreadable,
  // It has two readings, and nothing has decided yet.
  ambiguous,
  // It is spelled in the other way than the column.
  other_way,
};

struct ColumnSpelling {
  std::expected<SpelledNumber, Misspelling> read_number(std::string_view text);
  // Returns what read_spelled_date() does.
  std::expected<std::string, Misspelling> read_date(std::string_view text);

  std::optional<char> decimal_mark = {};
  std::optional<DateOrder> date_order = {};
  // No further value is awaited. Then 01.02.2024 is in February, as wherever dates have dots.
  bool is_settled = false;
  // Whether 1.234 then has a decimal point.
  bool presumes_point = true;
  // Whether 1.234 is 1234 beside decimal commas. 1,5 alone does not show that, since it may be a
  // stray text among a program's numbers. 1.234,50 does.
  bool groups_with_point = false;
};

}  // namespace quorate
