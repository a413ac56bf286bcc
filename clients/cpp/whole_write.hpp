// Writes to a file until all is written.
#pragma once

#include <cerrno>
#include <string_view>

#include "base/files/file.hpp"

namespace quorate {

// If it returns false, errno says why.
inline bool write_whole(const File& file, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t count = ::write(file.descriptor(), bytes.data(), bytes.size());
    if (count < 0 && errno != EINTR) return false;
    if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

}  // namespace quorate
