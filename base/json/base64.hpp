// Base64 with the standard alphabet and padding (RFC 4648 §4), and base64url.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate {

void append_base64(std::string& out, std::string_view bytes);

// Strict: returns nullopt for white space, missing or misplaced padding, and stray bits in the last
// character.
std::optional<std::string> decode_base64(std::string_view text);

// With the alphabet for URLs and without padding (RFC 7515 §2). Decoding is as strict, but takes
// padding too, which some identity providers send.
std::string encode_base64url(std::string_view bytes);
std::optional<std::string> decode_base64url(std::string_view text);

}  // namespace quorate
