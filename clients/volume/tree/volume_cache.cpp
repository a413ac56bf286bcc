#include "clients/volume/tree/volume_cache.hpp"

#include <algorithm>
#include <system_error>

#include "base/files/disk.hpp"
#include "base/files/file.hpp"
#include "base/util/digest.hpp"
#include "clients/cpp/user_cache.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate::volume {
namespace {

namespace fs = std::filesystem;

std::unexpected<Error> refuse_cache(const fs::path& path, const std::string& cause) {
  return fail(ErrorCode::io_error, "Cannot use the cache " + path.string() + ": " + cause +
                                       ". Name another one with --cache.");
}

bool is_path_within(const fs::path& path, const fs::path& directory) {
  return std::ranges::mismatch(directory, path).in1 == directory.end();
}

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
  fs::path chosen = given.empty() ? user_cache_directory() : given;
  if (chosen.empty())
    return fail(ErrorCode::io_error, "HOME is not set. Name a directory with --cache.");
  if (given.empty())
    chosen = chosen / "volumes" / database_id_text(digest_of(mounted.string()).low);

  std::error_code error;
  VolumeCache cache{.path = fs::weakly_canonical(fs::absolute(chosen, error), error), .lock = {}};
  if (error) return refuse_cache(chosen, error.message());
  if (is_path_within(cache.path, mounted))
    return refuse_cache(cache.path, "it is inside the volume's directory");
  if (is_path_within(mounted, cache.files()))
    return refuse_cache(cache.path, "the volume's directory is inside it");
  if (fs::create_directories(cache.path, error))
    fs::permissions(cache.path, fs::perms::owner_all, error);
  if (error) return refuse_cache(cache.path, error.message());
  if (const Result<void> marked = mark_as_cache(cache); !marked) return fail(marked);

  Result<std::shared_ptr<void>> lock = system_disk().lock_directory(cache.path);
  if (!lock) return refuse_cache(cache.path, lock.error().message);
  cache.lock = std::move(*lock);
  fs::create_directory(cache.files(), error);
  if (!error) fs::permissions(cache.files(), fs::perms::owner_all, error);
  if (error) return refuse_cache(cache.path, error.message());
  return cache;
}

}  // namespace quorate::volume
