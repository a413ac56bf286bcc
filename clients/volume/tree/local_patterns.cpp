#include "clients/volume/tree/local_patterns.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <filesystem>

namespace quorate::volume {
namespace {

bool fits_wildcards(const std::string& pattern, const std::string& name) {
  return ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
}

// Compares as many names as both have.
bool begins_like_pattern(const TreePath& pattern, const TreePath& path) {
  const auto [in_pattern, in_path] = std::ranges::mismatch(pattern, path, fits_wildcards);
  return in_pattern == pattern.end() || in_path == path.end();
}

}  // namespace

LocalPatterns::LocalPatterns(const std::vector<std::string>& patterns) {
  for (const std::string& pattern : patterns) {
    TreePath parts;
    for (const std::filesystem::path& part : std::filesystem::path(pattern).relative_path()) {
      if (!part.empty() && part != ".") parts.push_back(part.string());
    }
    if (parts.empty()) continue;
    if (pattern.find('/') < pattern.find_last_not_of('/')) {
      paths_.push_back(std::move(parts));
    } else {
      names_.push_back(parts.front());
    }
  }
}

bool LocalPatterns::covers(const TreePath& path) const {
  if (std::ranges::find_first_of(names_, path, fits_wildcards) != names_.end()) return true;
  return std::ranges::any_of(paths_, [&](const TreePath& pattern) {
    return pattern.size() <= path.size() && begins_like_pattern(pattern, path);
  });
}

bool LocalPatterns::differs_below(const TreePath& from, const TreePath& to) const {
  if (covers(from) || covers(to)) return covers(from) != covers(to);
  return std::ranges::any_of(paths_, [&](const TreePath& pattern) {
    return begins_like_pattern(pattern, from) || begins_like_pattern(pattern, to);
  });
}

}  // namespace quorate::volume
