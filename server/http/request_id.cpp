#include "server/http/request_id.hpp"

#include <array>
#include <atomic>
#include <charconv>
#include <cstdint>

#include "base/util/random_number.hpp"
#include "core/data/request_context.hpp"

namespace quorate {

std::string choose_request_id(std::string_view given) {
  if (is_request_id(given)) return std::string(given);
  static std::atomic<std::uint64_t> next{random_number()};
  // Copies of a string of 15 characters need no memory of their own.
  constexpr std::uint64_t kDigits = 0x0FFF'FFFF'FFFF'FFFF;
  std::array<char, 15> digits;
  const std::uint64_t number = next.fetch_add(1, std::memory_order_relaxed) & kDigits;
  const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), number, 16).ptr;
  return std::string(digits.data(), end);
}

}  // namespace quorate
