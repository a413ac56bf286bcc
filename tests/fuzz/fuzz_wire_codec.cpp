// Decodes any bytes. They must be rejected as corrupt, or the decoded message must survive being
// encoded and decoded again. A message of a volume must keep its very bytes, and its edits must
// stay within their blocks.
#include <cstdlib>
#include <tuple>

#include "core/wire/wire_codec.hpp"
#include "tests/fuzz/sample_volume_messages.hpp"

namespace quorate::volume {
namespace {

void apply_edits_in(std::string_view input) {
  const auto step = decode_volume_step(input);
  const auto* const commit = step ? std::get_if<CommitStep>(&step->action) : nullptr;
  if (commit == nullptr) return;
  const BlockLookup lookup = [input](BlockPlace /*place*/) { return input.substr(0, kBlockBytes); };
  for (const Change& change : commit->changes) {
    std::string block;
    if (const auto* const edit = std::get_if<EditRow>(&change))
      std::ignore = apply_edit(*edit, block, lookup);
    if (block.size() > kBlockBytes) std::abort();
  }
}

}  // namespace
}  // namespace quorate::volume

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  for (const std::string& recoded : quorate::volume::recoded_volume_messages(input)) {
    if (recoded != input) std::abort();
  }
  quorate::volume::apply_edits_in(input);
  const auto decoded = quorate::decode_message(input);
  if (!decoded) {
    if (decoded.error().code != quorate::ErrorCode::corrupt) std::abort();
    return 0;
  }
  const std::string bytes = encode(*decoded);
  const auto again = quorate::decode_message(bytes);
  if (!again || encode(*again) != bytes) std::abort();
  return 0;
}
