#include "clients/cpp/user_cache.hpp"

#include <algorithm>
#include <cstdlib>

#include "base/util/digest.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate {

namespace fs = std::filesystem;

fs::path user_cache_directory() {
  if (const char* const cache = std::getenv("XDG_CACHE_HOME"); cache != nullptr && *cache != '\0')
    return fs::path(cache) / "quorate";
  if (const char* const home = std::getenv("HOME"); home != nullptr && *home != '\0')
    return fs::path(home) / ".cache" / "quorate";
  return {};
}

Result<fs::path> make_cache_directory(const fs::path& given, const char* kind,
                                      const fs::path& mounted) {
  fs::path chosen = given.empty() ? user_cache_directory() : given;
  if (chosen.empty())
    return fail(ErrorCode::io_error, "HOME is not set. Name a directory with --cache.");
  if (given.empty()) chosen = chosen / kind / database_id_text(digest_of(mounted.string()).low);

  std::error_code error;
  fs::path path = fs::weakly_canonical(fs::absolute(chosen, error), error);
  if (error) return refuse_cache(chosen, error.message());
  if (std::ranges::mismatch(mounted, path).in1 == mounted.end())
    return refuse_cache(path, "it is inside the mounted directory");
  if (fs::create_directories(path, error)) fs::permissions(path, fs::perms::owner_all, error);
  if (error) return refuse_cache(path, error.message());
  return path;
}

std::unexpected<Error> refuse_cache(const fs::path& path, const std::string& cause) {
  return fail(ErrorCode::io_error, "Cannot use the cache " + path.string() + ": " + cause +
                                       ". Name another one with --cache.");
}

}  // namespace quorate
