// The directory in which a host keeps the bytes of a volume's files. It is marked as such, and
// locked against other processes for as long as a copy of this object exists.
#pragma once

#include <filesystem>
#include <memory>

#include "base/util/error.hpp"
#include "clients/volume/tree/cache_pace.hpp"

namespace quorate::volume {

struct VolumeCache {
  // `given` may be empty, for a directory in the user's cache. `mounted` is canonical. Refuses a
  // directory whose `files` it has not made. Error: io_error.
  static Result<VolumeCache> open(const std::filesystem::path& given,
                                  const std::filesystem::path& mounted);

  // Only this user can enter it. Nothing outside it is ever deleted.
  std::filesystem::path files() const { return path / "files"; }

  std::filesystem::path path;
  std::shared_ptr<void> lock;
  std::shared_ptr<CachePace> pace = std::make_shared<CachePace>();
};

}  // namespace quorate::volume
