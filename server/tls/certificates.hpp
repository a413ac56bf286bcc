// Creates an authority of one's own, and certificates for nodes and users.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "core/util/error.hpp"

namespace quorate {

struct Holder {
  // The node's id or the user's name: the common name in the certificate.
  std::string name;
  // Host names and IP addresses at which it is reached. This machine's own are always included.
  std::vector<std::string> hosts = {};
  bool is_node = true;
};

// Writes NAME.crt and NAME.key for each holder into the directory, which is created if necessary.
// The first call also creates the authority, ca.crt and ca.key; later ones use it. Keeps files that
// exist already. Returns the files written. Errors: io_error, malformed_request.
Result<std::vector<std::filesystem::path>> create_certificates(
    const std::filesystem::path& directory, const std::vector<Holder>& holders);

}  // namespace quorate
