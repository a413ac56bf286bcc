// Decodes any bytes. They must be rejected as corrupt, or the decoded message must survive being
// encoded and decoded again. A message of a volume must keep its very bytes.
#include <cstdlib>

#include "core/wire/wire_codec.hpp"
#include "tests/fuzz/sample_volume_messages.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  for (const std::string& recoded : quorate::volume::recoded_volume_messages(input)) {
    if (recoded != input) std::abort();
  }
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
