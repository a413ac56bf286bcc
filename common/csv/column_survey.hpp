// Collects what the values of one column say about its type and its decimal mark.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/values/spelled_number.hpp"

namespace quorate {

struct ColumnSurvey {
  // The first value of some kind.
  struct Example {
    std::uint64_t line = 0;
    std::string text = {};

    explicit operator bool() const { return line != 0; }
    void note(std::uint64_t at, std::string_view value);
  };

  // The numbers as they are with one of the decimal marks.
  struct Reading {
    // Is a number only with the other mark.
    Example misfit;
    Example inexact;
    Example beyond_real;
    Example doubtful;
    Example grouped;
    Example fraction;
    // Ends with a needless zero, as 1.10 does.
    Example padded;
    std::size_t padded_decimals = 0;
    std::size_t fewest_decimals = SIZE_MAX;

    // Whether such a zero may be part of a name, since not all values are padded alike.
    bool has_odd_padding() const { return fewest_decimals < padded_decimals; }

    void add(std::uint64_t line, std::string_view value,
             const std::optional<SpelledNumber>& number);
  };

  void add(std::uint64_t line, std::string_view value);
  const Reading& with(char decimal_mark) const { return decimal_mark == '.' ? point : comma; }
  // Returns the decimal mark if the values rule out exactly one.
  std::optional<char> evident_mark() const;

  std::uint64_t numbers = 0;
  std::uint64_t texts = 0;
  Example text;
  // Is a different number with each mark. The second has a comma, and the third a point.
  Example ambiguous;
  Example ambiguous_comma;
  Example ambiguous_point;
  // See ColumnSpelling.
  bool groups_with_point = false;
  Reading point;
  Reading comma;
};

}  // namespace quorate
