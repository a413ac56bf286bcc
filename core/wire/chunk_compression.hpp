// Compresses snapshot chunks for the network (zstd). Each chunk is compressed on its own, so a
// transfer can resume at any of them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/error.hpp"

namespace quorate {

// Returns nullopt if that would not save at least a tenth.
std::optional<std::string> compress_chunk(std::string_view bytes);

// Errors: corrupt, also if the result would exceed `max_bytes`. Never allocates more than that,
// whatever size the input claims.
Result<std::string> decompress_chunk(std::string_view compressed, std::size_t max_bytes);

}  // namespace quorate
