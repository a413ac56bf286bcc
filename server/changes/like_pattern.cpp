#include "server/changes/like_pattern.hpp"

#include <cstdint>
#include <cstring>

#include "core/util/ascii.hpp"
#include "engines/sqlite/functions/pattern_match.hpp"

namespace quorate {
namespace {

// Rewrites text so that characters have the same bytes if LIKE takes them for equal, and so that no
// character's bytes occur within another's. Like SQLite, it stops at a NUL.
std::string folded_for_like(std::string_view text) {
  constexpr std::uint32_t kFirstWide = 0x80;
  constexpr unsigned kGroupBits = 6;
  const std::string ended(text);
  const auto* next = reinterpret_cast<const unsigned char*>(ended.c_str());
  std::string folded;
  folded.reserve(text.size());
  while (*next != 0) {
    const std::uint32_t character = read_character(next);
    if (character < kFirstWide) {
      folded += lower_char(static_cast<char>(character));
      continue;
    }
    folded += '\xff';
    for (std::uint32_t rest = character; rest != 0; rest >>= kGroupBits)
      folded += static_cast<char>(kFirstWide | (rest & ((1U << kGroupBits) - 1)));
    folded += '\xfe';
  }
  return folded;
}

}  // namespace

LikePattern::LikePattern(std::string_view pattern) : parts_(1) {
  bool is_escaped = false;
  for (const char c : folded_for_like(pattern)) {
    if (is_escaped || (c != '\\' && c != '%')) {
      parts_.back() += c;
    } else if (c == '%') {
      parts_.emplace_back();
    }
    is_escaped = !is_escaped && c == '\\';
  }
}

bool LikePattern::matches(std::string_view text) const {
  const std::string folded = folded_for_like(text);
  std::string_view rest = folded;
  if (parts_.size() == 1) return rest == parts_.front();
  if (!rest.starts_with(parts_.front())) return false;
  rest.remove_prefix(parts_.front().size());
  for (std::size_t i = 1; i + 1 < parts_.size(); ++i) {
    const std::string& part = parts_[i];
    const auto* const found =
        static_cast<const char*>(::memmem(rest.data(), rest.size(), part.data(), part.size()));
    if (found == nullptr) return false;
    rest.remove_prefix(static_cast<std::size_t>(found - rest.data()) + part.size());
  }
  return rest.ends_with(parts_.back());
}

}  // namespace quorate
