// How root reaches the node that runs as a service on its machine. The node writes this into its
// runtime directory, which no other user can enter, and accepts the token as an admin's.
//
// Threads: any. Calls block.
#pragma once

#include <array>
#include <filesystem>
#include <optional>
#include <string>

#include "base/util/error.hpp"

namespace quorate {

// Of the packaged units. systemd removes each when its service stops.
inline constexpr std::array kServiceRuntimeDirectories{"/run/quorate", "/run/quorate-witness"};

struct RootLogin {
  // Returns nullopt if the directory has none, or this user may not read it.
  static std::optional<RootLogin> read(const std::filesystem::path& directory);
  // Errors: disk_full, io_error.
  Result<void> write(const std::filesystem::path& directory) const;

  std::string url;
  // The file of the CA, or empty.
  std::string authorities;
  std::string token;
};

}  // namespace quorate
