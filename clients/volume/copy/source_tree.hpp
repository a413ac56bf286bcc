// Lists a directory for an import, and checks that nobody else works in it. Calls block.
#pragma once

#include <deque>
#include <filesystem>

#include "clients/volume/copy/source_file.hpp"

namespace quorate::volume {

struct SourceTree {
  // Refuses what a volume cannot hold, and logs a warning for what it does not replicate.
  static Result<SourceTree> scan(const std::filesystem::path& directory);

  // Fails if a file is open, as far as this user can tell, or has changed since the scan.
  Result<void> check_at_rest() const;

  // Breadth first, from the directory itself. The files of a directory are adjacent, and by name.
  std::deque<SourceFile> files;
  std::uint64_t bytes = 0;
};

}  // namespace quorate::volume
