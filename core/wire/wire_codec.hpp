// Encodes messages between processes. Two processes use the newest format that both know, so that a
// cluster can be upgraded one process at a time. The first byte is its version. Integers are
// little-endian and fixed-width, strings are length-prefixed (base/data/bytes.hpp), and a variant
// is the index of its alternative followed by the alternative.
//
// The input may come from anywhere, and can only make decoding fail. Counts and lengths are checked
// against the remaining bytes, enumerations, variants and node ids against the valid ones, and
// nothing may follow the message.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/wire/transport.hpp"

namespace quorate {

struct WireVersions {
  std::uint8_t oldest = 0;
  std::uint8_t newest = 0;
  bool operator==(const WireVersions&) const = default;
};

// The formats that this release knows: its own, and that of the previous release.
extern const WireVersions kWireVersions;

// Returns the newest format that both know, or nullopt if there is none.
std::optional<std::uint8_t> common_version(const WireVersions& one, const WireVersions& other);

// The deadline of a Query is left out. A membership is encoded as its text.
std::string encode(const Message& message, std::uint8_t version = kWireVersions.newest);
// Errors: corrupt.
Result<Message> decode_message(std::string_view bytes);

// Packs the response to a write, for this process only.
std::string pack(const Result<WriteReceipt>& answer);
Result<WriteReceipt> unpack_write_answer(std::string_view bytes);

}  // namespace quorate
