// The application id by which a volume's file is recognised.
#pragma once

#include <cstdint>
#include <cstdlib>

namespace quorate::volume {

// "Qvol"
inline constexpr std::uint32_t kVolumeMark = 0x5176'6f6c;

// Whether a PRAGMA could take its argument for that id. SQLite ignores text after a number.
inline bool spells_volume_mark(const char* argument) {
  return std::strtoll(argument, nullptr, 10) == kVolumeMark ||
         std::strtoll(argument, nullptr, 16) == kVolumeMark;
}

}  // namespace quorate::volume
