// Names files that are set aside, without overwriting those that were set aside before.
#pragma once

#include <filesystem>
#include <string>

namespace quorate {

// Returns this path, or if it is taken, the first free one of PATH-2, PATH-3 and so on.
inline std::filesystem::path unused_path(const std::string& wanted) {
  std::string path = wanted;
  std::error_code unknown;
  for (int i = 2; std::filesystem::exists(path, unknown); ++i)
    path = wanted + "-" + std::to_string(i);
  return path;
}

}  // namespace quorate
