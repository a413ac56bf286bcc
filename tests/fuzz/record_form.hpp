// The forms of the inputs of fuzz_accounts.cpp.
#pragma once

#include <cstdint>
#include <string_view>

namespace quorate {

// The first byte. Any other value means `accounts`.
enum class RecordForm : std::uint8_t {
  accounts,
  catalog_change,
  catalog,
  catalog_file,
  // What the file's checksum covers. It gets a correct one.
  catalog_file_body,
};

inline constexpr std::string_view kCatalogFileStart = "Quorate catalog\n";

}  // namespace quorate
