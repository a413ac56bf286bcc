// SQLite's LIKE with ESCAPE '\', for the patterns that filters make: `%` is their only wildcard.
// Takes time proportional to the length of the text, because it runs on threads that serve
// connections.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate {

class LikePattern {
 public:
  explicit LikePattern(std::string_view pattern);
  bool matches(std::string_view text) const;

 private:
  // What stands around the wildcards. There is at least one.
  std::vector<std::string> parts_;
};

}  // namespace quorate
