#include "protocol/volumes/edit_script.hpp"

#include <doctest/doctest.h>

#include <random>

namespace quorate::volume {
namespace {

TEST_CASE("an edit has only the bytes that its source lacks, and a damaged one is refused") {
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 dice(seed);
    std::string file(2 * kBlockBytes, '\0');
    for (char& byte : file) byte = static_cast<char>(dice());
    const BlockLookup lookup = [&](BlockPlace place) {
      return std::string_view(file).substr(place.number % 2 * kBlockBytes, kBlockBytes);
    };
    const std::size_t size = 1 + dice() % kBlockBytes;
    const std::size_t at = dice() % (kBlockBytes - size + 1);
    const std::size_t from = dice() % kBlockBytes;
    std::string bytes = file.substr(from, size);
    bytes.insert(dice() % size, "moves the rest").resize(size);
    ++bytes[dice() % size];
    const std::string expected = std::string(at, '\0') + bytes;

    EditRow edit{.place = {2, 0}, .checksum = block_checksum(expected), .script = {}};
    append_splice(edit.script, at, bytes, {{3, from}, file.substr(from, size)});
    CHECK(edit.script.size() < 400);
    std::string block;
    REQUIRE(apply_edit(edit, block, lookup));
    CHECK(block == expected);

    for (char& byte : edit.script) {
      const char sound = byte;
      byte = static_cast<char>(dice());
      block.clear();
      if (apply_edit(edit, block, lookup)) CHECK(block == expected);
      byte = sound;
    }
    edit.script.pop_back();
    CHECK_FALSE(apply_edit(edit, block, lookup));
  }
}

}  // namespace
}  // namespace quorate::volume
