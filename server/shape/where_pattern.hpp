// A pattern of PostgreSQL's LIKE or ILIKE, which matches what the SQL made from it does. It takes
// time proportional to the length of the text, because it runs on threads that serve connections.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "core/data/value_bytes.hpp"

namespace quorate {

class WherePattern {
 public:
  static constexpr std::size_t kMaxBytes = 255;

  // The pattern has at most kMaxBytes, no NUL, and does not end within an escape.
  WherePattern(const std::string& pattern, bool ignores_case);

  // Numbers count as their text. BLOBs never match.
  bool matches(const ValueView& value) const;

 private:
  // Bit N stands for having matched the first N characters of the pattern, not counting `%`.
  using States = std::bitset<kMaxBytes + 1>;

  std::uint32_t folded(std::uint32_t character) const;

  bool ignores_case_;
  std::size_t length_ = 0;
  // The states that are followed by `%`, by `_`, and by each other character.
  States before_any_text_;
  States before_any_one_;
  std::map<std::uint32_t, States> before_;
};

}  // namespace quorate
