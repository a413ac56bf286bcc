#include "server/joining/join_token.hpp"

#include <algorithm>
#include <string_view>

#include "base/util/ascii.hpp"

namespace quorate {
namespace {

constexpr std::string_view kJoinTokenPrefix = "quorate-join_";
constexpr std::size_t kJoinIdLength = 12;
constexpr std::size_t kFingerprintLength = 64;
constexpr std::size_t kJoinSecretLength = 43;

}  // namespace

std::string to_text(const JoinToken& token) {
  return std::string(kJoinTokenPrefix) + token.id + "_" + token.fingerprint + "_" + token.secret;
}

Result<JoinToken> parse_join_token(std::string pasted) {
  std::erase_if(pasted, [](char c) { return std::string_view(" \t\r\n").contains(c); });
  std::string_view text = pasted;
  if (!text.starts_with(kJoinTokenPrefix)) {
    return fail(ErrorCode::malformed_request,
                "That is not a join token, which begins with quorate-join_. Create one with "
                "`quorate cluster token`.");
  }
  text.remove_prefix(kJoinTokenPrefix.size());
  constexpr std::size_t kSecretAt = kJoinIdLength + 1 + kFingerprintLength + 1;
  const auto is_allowed = [](char c) { return is_letter_or_digit(c) || c == '-' || c == '_'; };
  if (text.size() != kSecretAt + kJoinSecretLength || text[kJoinIdLength] != '_' ||
      text[kSecretAt - 1] != '_' || !std::ranges::all_of(text, is_allowed)) {
    return fail(ErrorCode::malformed_request,
                "The join token is incomplete or was altered. Copy all of it.");
  }
  return JoinToken{.id = std::string(text.substr(0, kJoinIdLength)),
                   .fingerprint = std::string(text.substr(kJoinIdLength + 1, kFingerprintLength)),
                   .secret = std::string(text.substr(kSecretAt))};
}

}  // namespace quorate
