// The directory in which a mount keeps its replicas. Only one mount may use it at a time.
#pragma once

#include <filesystem>
#include <memory>

#include "base/util/error.hpp"

namespace quorate::mount {

struct MountCache {
  // Creates it, and removes what an earlier mount has staged. If `given` is empty, it is below the
  // user's cache directory, and named after the mounted one.
  static Result<MountCache> open(const std::filesystem::path& given,
                                 const std::filesystem::path& mounted);

  std::filesystem::path path;
  std::shared_ptr<void> lock;
};

}  // namespace quorate::mount
