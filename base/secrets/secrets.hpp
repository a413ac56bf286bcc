// Passwords and tokens (libsodium). Nothing here writes a secret to a log or an error.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// Argon2id, with the cost and a random salt in the result. Takes about 50 ms and 64 MiB. Throws
// std::bad_alloc.
std::string hash_password(std::string_view password);
// As expensive as hash_password(). An empty hash matches nothing, and takes just as long.
bool is_password(std::string_view password, const std::string& hash);

// What a client sends as its token: quorate_ID_SECRET. The id finds the token, and only a digest of
// the secret is stored.
struct TokenText {
  std::string_view id;
  std::string_view secret;
};
std::optional<TokenText> parse_token(std::string_view text);
std::string make_token(std::string_view id, std::string_view secret);

// 12 letters and digits.
std::string random_id();
// 256 random bits.
std::string random_secret();
// A digest of a secret that cannot be guessed, in hexadecimal digits.
std::string secret_digest(std::string_view secret);

// Takes the same time wherever they differ.
bool is_same(std::string_view left, std::string_view right);

}  // namespace quorate
