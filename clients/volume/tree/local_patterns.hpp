// Matches paths against the patterns of --local, with the shell's wildcards. A pattern without a
// slash matches a name at any depth. One with a slash, other than at its end, matches from the top
// of the volume. A wildcard never matches a slash.
#pragma once

#include <string>
#include <vector>

namespace quorate::volume {

// The names from the top of the volume down.
using TreePath = std::vector<std::string>;

class LocalPatterns {
 public:
  explicit LocalPatterns(const std::vector<std::string>& patterns);

  bool is_empty() const { return names_.empty() && paths_.empty(); }
  // Whether the path or a directory above it matches.
  bool covers(const TreePath& path) const;
  // Whether moving a directory can change that for anything inside it.
  bool differs_below(const TreePath& from, const TreePath& to) const;

 private:
  std::vector<std::string> names_;
  std::vector<TreePath> paths_;
};

}  // namespace quorate::volume
