// A set of byte strings in constant memory. It may claim to have one that was never added, but it
// never misses one. Strings with different numbers are different.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/util/digest.hpp"

namespace quorate {

class ValueFilter {
 public:
  void add(std::int64_t number, std::string_view bytes) {
    bits_.resize(kBits);
    bits_[bit_of(number, bytes)] = true;
  }
  bool may_have(std::int64_t number, std::string_view bytes) const {
    return !bits_.empty() && !bytes.empty() && bits_[bit_of(number, bytes)];
  }

 private:
  static constexpr std::size_t kBits = 8UL * 1024 * 1024;

  static std::size_t bit_of(std::int64_t number, std::string_view bytes) {
    return (digest_of(bytes).low + static_cast<std::uint64_t>(number)) % kBits;
  }

  std::vector<bool> bits_;
};

}  // namespace quorate
