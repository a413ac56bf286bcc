#include "core/history/history_time.hpp"

#include <array>
#include <ctime>

namespace quorate {
namespace {

constexpr std::int64_t kMicroseconds = 1'000'000;

}  // namespace

std::string history_time_text(std::int64_t time_us) {
  const std::time_t seconds = time_us / kMicroseconds;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 32> text{};
  const std::size_t size = std::strftime(text.data(), text.size(), "%FT%T.", &parts);
  const std::string fraction = std::to_string(kMicroseconds + time_us % kMicroseconds);
  return std::string(text.data(), size) + fraction.substr(1) + "Z";
}

}  // namespace quorate
