#include "clients/mount/mount_cache.hpp"

#include <algorithm>
#include <system_error>

#include "base/files/disk.hpp"
#include "base/util/digest.hpp"
#include "clients/cpp/user_cache.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate::mount {
namespace {

namespace fs = std::filesystem;

Result<fs::path> usual_cache_of(const fs::path& mounted) {
  const fs::path cache = user_cache_directory();
  if (cache.empty())
    return fail(ErrorCode::io_error, "HOME is not set. Name a directory with --cache.");
  return cache / "mounts" / database_id_text(digest_of(mounted.string()).low);
}

}  // namespace

Result<MountCache> MountCache::open(const fs::path& given, const fs::path& mounted) {
  const Result<fs::path> chosen = given.empty() ? usual_cache_of(mounted) : given;
  if (!chosen) return fail(chosen);
  std::error_code error;
  const fs::path path = fs::weakly_canonical(fs::absolute(*chosen, error), error);
  if (std::ranges::mismatch(mounted, path).in1 == mounted.end())
    return fail(ErrorCode::io_error, "The cache cannot be inside the mounted directory.");
  if (fs::create_directories(path, error)) fs::permissions(path, fs::perms::owner_all, error);
  if (error) {
    return fail(ErrorCode::io_error, "Cannot use the cache " + path.string() + ": " +
                                         error.message() + ". Name another one with --cache.");
  }
  Result<std::shared_ptr<void>> lock = system_disk().lock_directory(path);
  if (!lock) {
    lock.error().message += ". Each mount needs a --cache of its own.";
    return fail(lock);
  }
  for (const std::string& name : system_disk().list(path).value_or(std::vector<std::string>())) {
    if (name.ends_with(".staged")) fs::remove(path / name, error);
  }
  return MountCache{.path = path, .lock = std::move(*lock)};
}

}  // namespace quorate::mount
