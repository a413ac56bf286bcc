// Finds the symbolic links that lead out of a volume, or of a directory that is to be imported.
// Only the link is replicated, so what the application writes through it stays on one machine.
// Calls block.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "clients/volume/copy/source_tree.hpp"

namespace quorate::volume {

struct LinkRules {
  // Of --local.
  std::vector<std::string> local_patterns = {};
  // If given, it allows further links. Both paths are absolute.
  std::function<bool(const std::filesystem::path& link, const std::filesystem::path& target)>
      allows = {};
};

// Logs a warning for those that the rules allow, and for those that lead to the system's files.
// Error: precondition_failed, for the first other one.
Result<void> check_outside_links(const SourceTree& source, const LinkRules& rules);

// Describes the first link of a volume that an import would refuse, or returns an empty text. See
// VolumeTree::links(). It does not look into `top`.
std::string describe_outside_link(
    const std::filesystem::path& top,
    const std::map<std::filesystem::path, std::filesystem::path>& links,
    const std::vector<std::string>& local_patterns);

}  // namespace quorate::volume
