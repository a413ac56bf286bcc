// Percent-encoding (RFC 3986 §2.1).
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// Leaves only letters, digits and -._~ as they are.
std::string url_encoded(std::string_view text);
// Also leaves slashes.
std::string url_encoded_path(std::string_view path);
// Returns nullopt for a wrong escape. A plus sign stays.
std::optional<std::string> url_decoded(std::string_view text);

}  // namespace quorate
