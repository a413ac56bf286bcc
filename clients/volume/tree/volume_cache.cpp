#include "clients/volume/tree/volume_cache.hpp"

#include <algorithm>
#include <system_error>

#include "base/files/disk.hpp"
#include "base/files/file.hpp"
#include "clients/cpp/user_cache.hpp"

namespace quorate::volume {
namespace {

namespace fs = std::filesystem;

Result<void> mark_as_cache(const VolumeCache& cache) {
  std::error_code error;
  const fs::path mark = cache.path / "volume-cache";
  if (fs::is_symlink(cache.files(), error))
    return refuse_cache(cache.path, "'files' is a symbolic link");
  if (fs::is_regular_file(mark, error)) return {};
  for (const fs::path& needed : {cache.files(), cache.path / "lock"}) {
    if (fs::exists(needed, error) && !fs::is_empty(needed, error))
      return refuse_cache(cache.path, "it has other files, and is not a volume's cache");
  }
  if (!File(mark, O_WRONLY | O_CREAT | O_NOFOLLOW).is_open())
    return refuse_cache(cache.path, file_error("create", mark).error().message);
  return sync_directory(cache.path);
}

}  // namespace

Result<VolumeCache> VolumeCache::open(const fs::path& given, const fs::path& mounted) {
  const Result<fs::path> path = make_cache_directory(given, "volumes", mounted);
  if (!path) return fail(path);
  VolumeCache cache{.path = *path, .lock = {}};
  if (const fs::path files = cache.files();
      std::ranges::mismatch(files, mounted).in1 == files.end())
    return refuse_cache(cache.path, "the volume's directory is inside it");
  if (const Result<void> marked = mark_as_cache(cache); !marked) return fail(marked);

  Result<std::shared_ptr<void>> lock = system_disk().lock_directory(cache.path);
  if (!lock) return refuse_cache(cache.path, lock.error().message);
  cache.lock = std::move(*lock);
  std::error_code error;
  fs::create_directory(cache.files(), error);
  if (!error) fs::permissions(cache.files(), fs::perms::owner_all, error);
  if (error) return refuse_cache(cache.path, error.message());
  return cache;
}

}  // namespace quorate::volume
