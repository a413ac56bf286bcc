// SQLite's LIKE with ESCAPE '\', or its GLOB, for values of the history. It uses the matcher that
// SQL uses, so the results are the same.
#pragma once

#include <string>
#include <string_view>

#include "core/data/value_bytes.hpp"
#include "engines/sqlite/functions/pattern_match.hpp"

namespace quorate {

class RequestGuard;

// Interrupts the matches on this thread, which then mean nothing. Null: they run to their end.
inline thread_local RequestGuard* pattern_guard = nullptr;

class LikePattern {
 public:
  LikePattern(std::string_view pattern, PatternStyle style) : pattern_(pattern), style_(style) {}

  // Numbers count as their text. BLOBs and NULL never match.
  bool matches(const ValueView& value) const;

 private:
  std::string pattern_;
  PatternStyle style_;
};

}  // namespace quorate
