// Reads and compares the numbers in the names of migrations. They may have any length.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

std::string_view leading_digits(std::string_view name);

// Returns one spelling for all that mean the same version: "1.2" for "01_2", "1.02" and "1.2.0".
std::string canonical_version(std::string_view version);

// Returns a key by which texts sort with their numbers compared as numbers: 1, 1.1, 2, 10.
std::string natural_key(std::string_view text);

}  // namespace quorate
