// Names the encodings that Quorate reads.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate {

constexpr std::string_view kUtf8 = "UTF-8";

// Returns iconv's name for what a user calls an encoding, or nullopt if it is not one of those in
// which people save files. As in browsers, Latin-1 means Windows-1252.
std::optional<std::string> find_encoding(std::string_view name);

// Returns the `charset` parameter of a Content-Type header, or "".
std::string charset_of(std::string_view content_type);

}  // namespace quorate
