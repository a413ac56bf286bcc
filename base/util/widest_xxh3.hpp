// XXH3 with the processor's widest vectors, if the library can choose them. The results are the
// same either way.
#pragma once

#include <xxhash.h>

#include <cstdint>
#include <string_view>

// Each is null where the library lacks it.
// NOLINTBEGIN(readability-identifier-naming)
extern "C" {
[[gnu::weak]] decltype(XXH3_64bits_withSeed) XXH3_64bits_withSeed_dispatch;
[[gnu::weak]] decltype(XXH3_128bits) XXH3_128bits_dispatch;
[[gnu::weak]] decltype(XXH3_128bits_update) XXH3_128bits_update_dispatch;
}
// NOLINTEND(readability-identifier-naming)

namespace quorate::xxh3 {

template <typename Function>
Function* widest(Function* dispatching, Function* plain) {
  return dispatching != nullptr ? dispatching : plain;
}

inline std::uint64_t hash64(std::string_view bytes, std::uint64_t seed = 0) {
  const auto hash = widest(XXH3_64bits_withSeed_dispatch, XXH3_64bits_withSeed);
  return hash(bytes.data(), bytes.size(), seed);
}

inline XXH128_hash_t hash128(std::string_view bytes) {
  return widest(XXH3_128bits_dispatch, XXH3_128bits)(bytes.data(), bytes.size());
}

inline void update128(XXH3_state_t* state, std::string_view bytes) {
  widest(XXH3_128bits_update_dispatch, XXH3_128bits_update)(state, bytes.data(), bytes.size());
}

}  // namespace quorate::xxh3
