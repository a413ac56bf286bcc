// LIKE and GLOB as defined by SQLite, but interruptible.
#pragma once

#include <cstdint>

namespace quorate {

class GuardedWork;

// Returns the next character of UTF-8 text, decoded as leniently as by SQLite, and moves `text`
// past it.
std::uint32_t read_character(const unsigned char*& text);

enum class PatternStyle { like, glob };

struct Pattern {
  PatternStyle style = PatternStyle::like;
  // The character of LIKE ... ESCAPE; 0 if none.
  std::uint32_t escape = 0;

  // Both texts must end with a NUL. The result is meaningless once `work` is over.
  bool matches(const unsigned char* pattern, const unsigned char* text, GuardedWork& work) const;

 private:
  // no_end: the rest does not match, whatever the last wildcard stands for, so earlier wildcards
  // need not try any further.
  enum class Outcome { match, no_match, no_end };
  Outcome compare(const unsigned char* pattern, const unsigned char* text, GuardedWork& work) const;
  Outcome compare_behind_wildcard(const unsigned char* pattern, const unsigned char* text,
                                  GuardedWork& work) const;
  bool equal(std::uint32_t a, std::uint32_t b) const;

  bool is_any_text(std::uint32_t c) const {
    return c == (style == PatternStyle::like ? '%' : '*') && c != escape;
  }
  bool is_any_one(std::uint32_t c) const {
    return c == (style == PatternStyle::like ? '_' : '?') && c != escape;
  }
  bool begins_set(std::uint32_t c) const { return style == PatternStyle::glob && c == '['; }
};

}  // namespace quorate
