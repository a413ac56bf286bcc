// What the next release could look like to this one: it replaces base/util/version.cpp and
// core/wire/wire_codec.cpp in a server that is otherwise the same. It also knows another format of
// messages, which nobody else can read.
#include "base/util/version.hpp"
#include "core/cluster/accounts.hpp"
#include "core/consensus/message_bounds.hpp"
#include "core/wire/wire_codec.hpp"
#include "core/wire/wire_fields.hpp"

#define kWireVersions kPresentVersions
#define encode encode_present
#define decode_message decode_present
#include "core/wire/wire_codec.cpp"
#undef kWireVersions
#undef encode
#undef decode_message

namespace quorate {

namespace {
const std::uint8_t kNext = kPresentVersions.newest + 1;
constexpr char kNewField = 7;
}  // namespace

const char* const kVersion = "next";
const WireVersions kWireVersions{.oldest = kPresentVersions.newest, .newest = kNext};

std::string encode(const Message& message, std::uint8_t version) {
  if (version != kNext) return encode_present(message, version);
  std::string bytes = encode_present(message, kPresentVersions.newest) + kNewField;
  bytes.front() = static_cast<char>(kNext);
  return bytes;
}

Result<Message> decode_message(std::string_view bytes) {
  if (bytes.empty() || bytes.front() != static_cast<char>(kNext)) return decode_present(bytes);
  if (bytes.back() != kNewField) return fail(ErrorCode::corrupt, "The new field is missing.");
  std::string present(bytes.substr(0, bytes.size() - 1));
  present.front() = static_cast<char>(kPresentVersions.newest);
  return decode_present(present);
}

}  // namespace quorate
