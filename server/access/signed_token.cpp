#include "server/access/signed_token.hpp"

#include <algorithm>
#include <array>

#include "base/json/base64.hpp"
#include "base/json/json_tree.hpp"

namespace quorate {
namespace {

// Entra ID puts up to 200 groups into a token, which makes about 12 KiB.
constexpr std::size_t kMaxJwtBytes = 64UL * 1024;
// The header is parsed before anybody is known.
constexpr std::size_t kMaxJwtHeaderBytes = 8UL * 1024;

// RFC 7518 §3.1, RFC 8037 §3.1 and RFC 9864 §2.2.
constexpr auto kJwsAlgorithms = std::to_array<JwsAlgorithm>({
    {.name = "RS256", .key_type = "RSA"},
    {.name = "RS384", .key_type = "RSA"},
    {.name = "RS512", .key_type = "RSA"},
    {.name = "PS256", .key_type = "RSA"},
    {.name = "PS384", .key_type = "RSA"},
    {.name = "PS512", .key_type = "RSA"},
    {.name = "ES256", .key_type = "EC", .curve = "P-256", .signature_bytes = 64},
    {.name = "ES384", .key_type = "EC", .curve = "P-384", .signature_bytes = 96},
    {.name = "ES512", .key_type = "EC", .curve = "P-521", .signature_bytes = 132},
    {.name = "EdDSA", .key_type = "OKP"},
    {.name = "Ed25519", .key_type = "OKP", .curve = "Ed25519"},
    {.name = "Ed448", .key_type = "OKP", .curve = "Ed448"},
});

}  // namespace

Result<SignedToken> parse_signed_token(std::string_view text) {
  const auto refuse = [](const char* why) { return fail(ErrorCode::malformed_request, why); };
  constexpr const char* kNoJwt = "The token is no signed JSON Web Token.";
  if (std::ranges::count(text, '.') != 2) return refuse(kNoJwt);
  const std::size_t first = text.find('.');
  const std::size_t last = text.rfind('.');
  if (text.size() > kMaxJwtBytes || first > kMaxJwtHeaderBytes)
    return refuse("The token is too long.");
  const JsonTree header =
      JsonTree::parse(decode_base64url(text.substr(0, first)).value_or(""), nullptr, false);
  auto payload = decode_base64url(text.substr(first + 1, last - first - 1));
  auto signature = decode_base64url(text.substr(last + 1));
  const auto name = header.find("alg");
  const auto id = header.find("kid");
  if (!payload || !signature || name == header.end() || !name->is_string() ||
      (id != header.end() && !id->is_string() && !id->is_null()))
    return refuse(kNoJwt);
  const auto* const algorithm =
      std::ranges::find(kJwsAlgorithms, name->get<std::string>(), &JwsAlgorithm::name);
  if (algorithm == kJwsAlgorithms.end()) {
    return refuse(
        "The token is not signed with a public key. Have the provider use RS256, ES256 or EdDSA.");
  }
  // Extensions that the token demands, and that nobody here knows (RFC 7515 §4.1.11).
  if (header.contains("crit")) return refuse("The token needs extensions that are not supported.");
  const bool has_id = id != header.end() && id->is_string();
  return SignedToken{.text = text,
                     .signed_part = text.substr(0, last),
                     .algorithm = *algorithm,
                     .key_id = has_id ? std::optional(id->get<std::string>()) : std::nullopt,
                     .payload = std::move(*payload),
                     .signature = std::move(*signature)};
}

}  // namespace quorate
