#include "server/changes/like_pattern.hpp"

#include "engines/sqlite/base/request_limits.hpp"
#include "engines/sqlite/values/conversions.hpp"

namespace quorate {

bool LikePattern::matches(const ValueView& value) const {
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
  RequestGuard unlimited;
  GuardedWork work(pattern_guard == nullptr ? unlimited : *pattern_guard);
  const Pattern pattern{.style = style_, .escape = style_ == PatternStyle::like ? U'\\' : 0};
  return pattern.matches(reinterpret_cast<const unsigned char*>(pattern_.c_str()),
                         reinterpret_cast<const unsigned char*>(text.c_str()), work);
}

}  // namespace quorate
