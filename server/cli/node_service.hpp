// The systemd service of the Debian package, for a node or a witness.
#pragma once

#include <filesystem>
#include <string>

#include "base/util/error.hpp"

namespace quorate {

struct NodeService {
  std::string unit;
  std::filesystem::path config;
  std::filesystem::path data_directory;

  static NodeService of(bool is_witness);

  // Error: malformed_request, unless this user can start the service on this machine.
  Result<void> check_available() const;
  // Gives the directory to the service's user, and starts the service, now and at every boot.
  // Blocks. Error: io_error.
  Result<void> start(const std::filesystem::path& directory) const;
};

}  // namespace quorate
