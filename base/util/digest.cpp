#include "base/util/digest.hpp"

#include <array>

#include "base/util/whole_number.hpp"
#include "base/util/widest_xxh3.hpp"

namespace quorate {

std::string to_string(const Digest& digest) {
  std::string text(32, '0');
  auto digit = text.begin();
  for (const std::uint64_t half : {digest.high, digest.low}) {
    for (int shift = 60; shift >= 0; shift -= 4)
      *digit++ = "0123456789abcdef"[(half >> shift) & 0xf];
  }
  return text;
}

Digest parse_digest(std::string_view text) {
  if (text.size() != 32) return {};
  const auto high = whole_number<std::uint64_t>(text.substr(0, 16), 16);
  const auto low = whole_number<std::uint64_t>(text.substr(16), 16);
  return high && low ? Digest{*high, *low} : Digest();
}

Digest digest_of(std::string_view bytes) {
  const XXH128_hash_t hash = xxh3::hash128(bytes);
  return {hash.high64, hash.low64};
}

Digest chain(const Digest& previous, const Digest& changes) {
  const std::array<std::uint64_t, 4> words{previous.high, previous.low, changes.high, changes.low};
  return digest_of({reinterpret_cast<const char*>(words.data()), sizeof(words)});
}

}  // namespace quorate
