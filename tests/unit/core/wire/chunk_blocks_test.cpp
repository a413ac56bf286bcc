#include "core/wire/chunk_blocks.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

// Four blocks that all differ, and a short one.
std::string sample_bytes() {
  std::string bytes;
  for (const char each : {'a', 'b', 'c', 'd'}) bytes.append(kBlockBytes, each);
  return bytes + "end";
}

// Returns the number of bytes that are sent to a receiver that has `own`.
std::size_t cost_with(const std::string& own) {
  std::string sent = sample_bytes();
  const auto omitted = omit_equal_blocks(sent, block_checksums(own));
  CHECK(fill_omitted_blocks(sent, omitted, own) == sample_bytes());
  return sent.size();
}

TEST_CASE("only the blocks that the receiver lacks are sent") {
  CHECK(cost_with(sample_bytes()) == 0);
  CHECK(cost_with("") == sample_bytes().size());
  CHECK(cost_with(sample_bytes() + "more") == 3);
  CHECK(cost_with(sample_bytes().substr(0, (2 * kBlockBytes) + 1)) == (2 * kBlockBytes) + 3);
  for (std::size_t block = 0; block < 4; ++block) {
    std::string own = sample_bytes();
    own[(block * kBlockBytes) + 7] ^= 1;
    CHECK(cost_with(own) == kBlockBytes);
  }
}

TEST_CASE("omitted blocks that cannot be filled in are refused") {
  CHECK_FALSE(fill_omitted_blocks("", {0}, ""));
  CHECK_FALSE(fill_omitted_blocks("", {0, 0}, sample_bytes()));
  CHECK_FALSE(fill_omitted_blocks("short", {1}, sample_bytes()));
  CHECK_FALSE(fill_omitted_blocks(sample_bytes(), {0xFFFFFFFF}, sample_bytes()));
}

}  // namespace
}  // namespace quorate
