// Where clients keep what they can fetch again.
#pragma once

#include <filesystem>

#include "base/util/error.hpp"

namespace quorate {

// Returns Quorate's directory in the user's cache, which may not exist. It is empty without HOME.
std::filesystem::path user_cache_directory();

// Creates the cache of a mount or a host, and returns its absolute path. If `given` is empty, it is
// in the directory `kind` of the user's cache, and named after `mounted`. Error: io_error.
Result<std::filesystem::path> make_cache_directory(const std::filesystem::path& given,
                                                   const char* kind,
                                                   const std::filesystem::path& mounted);
std::unexpected<Error> refuse_cache(const std::filesystem::path& path, const std::string& cause);

}  // namespace quorate
