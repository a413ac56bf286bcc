// The body of POST /v1/undo/rows: history blocks, each after its length as four bytes, with the
// least significant one first.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/data/bytes.hpp"

namespace quorate {

inline constexpr std::size_t kFrameHeadBytes = sizeof(std::uint32_t);

inline std::string framed_block(std::string_view block) {
  Encoder frame;
  frame.put(block);
  return frame.take();
}

// Returns 0 if the head is incomplete.
inline std::size_t framed_block_bytes(std::string_view head) {
  return Decoder(head).get<std::uint32_t>();
}

}  // namespace quorate
