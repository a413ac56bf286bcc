// Whole pages as they travel between a mount and the cluster. They are as all nodes have them
// (docs/internals/formats.md).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/data/bytes.hpp"

namespace quorate {

// A request or response has about this many bytes of pages at most.
inline constexpr std::size_t kPageMessageBytes = 1024UL * 1024;

struct NumberedPage {
  // From 1.
  std::uint32_t number = 0;
  std::string bytes;
};

void put_pages(Encoder& out, const std::vector<NumberedPage>& pages);
std::vector<NumberedPage> get_pages(Decoder& in);
// Returns how many bytes put_pages() writes.
std::size_t page_list_bytes(const std::vector<NumberedPage>& pages);

}  // namespace quorate
