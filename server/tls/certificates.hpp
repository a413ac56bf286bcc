// Creates an authority of one's own, and certificates for nodes and users.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/util/error.hpp"
#include "server/tls/certificate_authority.hpp"

namespace quorate {

// Writes NAME.crt and NAME.key for each holder into the directory, which is created if necessary.
// The first call also creates the authority, ca.crt and ca.key; later ones use it. Keeps files that
// exist already. Returns the files written. Errors: io_error, malformed_request.
Result<std::vector<std::filesystem::path>> create_certificates(
    const std::filesystem::path& directory, const std::vector<Holder>& holders);

}  // namespace quorate
