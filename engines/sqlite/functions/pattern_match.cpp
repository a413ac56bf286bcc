#include "engines/sqlite/functions/pattern_match.hpp"

#include <array>
#include <cstring>

#include "engines/sqlite/base/request_limits.hpp"

namespace quorate {
namespace {

std::uint32_t lower(std::uint32_t c) {
  return c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c;
}

// Returns true if the character is in the set whose '[' has already been read, and moves `pattern`
// past its ']'. An unterminated set matches nothing.
bool is_in_set(std::uint32_t c, const unsigned char*& pattern) {
  std::uint32_t next = read_character(pattern);
  const bool is_inverted = next == '^';
  if (is_inverted) next = read_character(pattern);
  bool is_in = false;
  if (next == ']') {
    is_in = c == ']';
    next = read_character(pattern);
  }
  // The character that may start a range.
  std::uint32_t before = 0;
  while (next != 0 && next != ']') {
    if (next == '-' && *pattern != ']' && *pattern != 0 && before != 0) {
      next = read_character(pattern);
      is_in = is_in || (c >= before && c <= next);
      before = 0;
    } else {
      is_in = is_in || c == next;
      before = next;
    }
    next = read_character(pattern);
  }
  return next != 0 && is_in != is_inverted;
}

}  // namespace

std::uint32_t read_character(const unsigned char*& text) {
  std::uint32_t c = *text++;
  if (c < 0xc0) return c;
  c = c < 0xe0   ? c & 0x1f
      : c < 0xf0 ? c & 0x0f
      : c < 0xf8 ? c & 0x07
      : c < 0xfc ? c & 0x03
      : c < 0xfe ? c & 0x01
                 : 0;
  while ((*text & 0xc0) == 0x80) c = (c << 6) + (*text++ & 0x3f);
  const bool is_none = c < 0x80 || (c & 0xfffff800) == 0xd800 || (c & 0xfffffffe) == 0xfffe;
  return is_none ? 0xfffd : c;
}

bool Pattern::equal(std::uint32_t a, std::uint32_t b) const {
  return a == b || (style == PatternStyle::like && lower(a) == lower(b));
}

bool Pattern::matches(const unsigned char* pattern, const unsigned char* text,
                      GuardedWork& work) const {
  return compare(pattern, text, work) == Outcome::match;
}

Pattern::Outcome Pattern::compare(const unsigned char* pattern, const unsigned char* text,
                                  GuardedWork& work) const {
  while (const std::uint32_t c = read_character(pattern)) {
    if (!work.spend(1)) return Outcome::no_end;
    if (is_any_text(c)) return compare_behind_wildcard(pattern, text, work);
    std::uint32_t wanted = c;
    const bool is_escaped = escape != 0 && c == escape;
    if (is_escaped) {
      wanted = read_character(pattern);
      if (wanted == 0) return Outcome::no_match;
    }
    const std::uint32_t found = *text == 0 ? 0 : read_character(text);
    if (begins_set(c)) {
      if (found == 0 || !is_in_set(found, pattern)) return Outcome::no_match;
      continue;
    }
    const bool fits = equal(wanted, found) || (!is_escaped && is_any_one(c) && found != 0);
    if (!fits) return Outcome::no_match;
  }
  return *text == 0 ? Outcome::match : Outcome::no_match;
}

// Tries every position where the text for the wildcard may end.
Pattern::Outcome Pattern::compare_behind_wildcard(const unsigned char* pattern,
                                                  const unsigned char* text,
                                                  GuardedWork& work) const {
  const unsigned char* rest = pattern;
  std::uint32_t c = read_character(pattern);
  while (is_any_text(c) || is_any_one(c)) {
    if (is_any_one(c) && (*text == 0 || read_character(text) == 0)) return Outcome::no_end;
    rest = pattern;
    c = read_character(pattern);
  }
  if (c == 0) return Outcome::match;
  const bool is_plain = c != escape && !begins_set(c);
  const std::uint32_t upper = c >= 'a' && c <= 'z' ? c - ('a' - 'A') : c;
  const std::array<char, 3> cases{static_cast<char>(lower(c)), static_cast<char>(upper), '\0'};
  while (*text != 0) {
    const unsigned char* const from = text;
    const std::uint32_t found = read_character(text);
    if (!work.spend(1)) return Outcome::no_end;
    if (is_plain && !equal(c, found)) {
      // An ASCII byte is never part of another character, so the C library can look for it.
      const std::size_t skipped =
          c < 0x80 ? std::strcspn(reinterpret_cast<const char*>(text), cases.data()) : 0;
      text += skipped;
      if (!work.spend(skipped)) return Outcome::no_end;
      continue;
    }
    const Outcome outcome = compare(rest, from, work);
    if (outcome != Outcome::no_match) return outcome;
  }
  return Outcome::no_end;
}

}  // namespace quorate
