#include "server/shape/where_pattern.hpp"

#include "engines/sqlite/functions/pattern_match.hpp"
#include "engines/sqlite/values/conversions.hpp"

namespace quorate {

WherePattern::WherePattern(const std::string& pattern, bool ignores_case)
    : ignores_case_(ignores_case) {
  for (const auto* next = reinterpret_cast<const unsigned char*>(pattern.c_str()); *next != 0;) {
    const std::uint32_t character = read_character(next);
    if (character == '%') {
      before_any_text_.set(length_);
    } else if (character == '_') {
      before_any_one_.set(length_++);
    } else {
      before_[folded(character == '\\' ? read_character(next) : character)].set(length_++);
    }
  }
}

std::uint32_t WherePattern::folded(std::uint32_t character) const {
  return ignores_case_ && character >= 'A' && character <= 'Z' ? character - 'A' + 'a' : character;
}

bool WherePattern::matches(const ValueView& value) const {
  std::string text;
  if (const auto* integer = std::get_if<std::int64_t>(&value)) {
    text = std::to_string(*integer);
  } else if (const auto* real = std::get_if<double>(&value)) {
    text = text_of_real(*real);
  } else if (const auto* given = std::get_if<std::string_view>(&value)) {
    text = *given;
  } else {
    return false;
  }
  States states(1);
  const auto* next = reinterpret_cast<const unsigned char*>(text.c_str());
  while (*next != 0 && states.any()) {
    const auto same = before_.find(folded(read_character(next)));
    const States fitting = same == before_.end() ? before_any_one_ : before_any_one_ | same->second;
    states = ((states & fitting) << 1) | (states & before_any_text_);
  }
  return states.test(length_);
}

}  // namespace quorate
