// Where clients keep what they can fetch again.
#pragma once

#include <cstdlib>
#include <filesystem>

namespace quorate {

// Returns Quorate's directory in the user's cache, which may not exist. It is empty without HOME.
inline std::filesystem::path user_cache_directory() {
  if (const char* const cache = std::getenv("XDG_CACHE_HOME"); cache != nullptr && *cache != '\0')
    return std::filesystem::path(cache) / "quorate";
  if (const char* const home = std::getenv("HOME"); home != nullptr && *home != '\0')
    return std::filesystem::path(home) / ".cache" / "quorate";
  return {};
}

}  // namespace quorate
