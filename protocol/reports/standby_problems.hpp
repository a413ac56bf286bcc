// The problems of a standby that pass by themselves, and so are no event.
#pragma once

#include <string_view>

namespace quorate {

inline constexpr const char* kUnrehearsed = "It has not rehearsed a takeover yet.";
inline constexpr const char* kImageIsPulled = "It is being pulled.";

inline bool is_passing_problem(std::string_view problem) {
  return problem.ends_with(kUnrehearsed) || problem.ends_with(kImageIsPulled);
}

}  // namespace quorate
