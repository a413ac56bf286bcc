#include "engines/common/value_digest.hpp"

#include <type_traits>

#include "base/util/running_digest.hpp"

namespace quorate {

struct ValueDigest::Stream : RunningDigest {};

ValueDigest::ValueDigest() : buffer_(std::make_unique_for_overwrite<char[]>(kBufferBytes)) {}
ValueDigest::~ValueDigest() = default;

void ValueDigest::reset() {
  buffered_ = 0;
  streaming_ = false;
}

// Hashes the buffered bytes, and then `bytes`, which do not fit into the buffer.
void ValueDigest::stream_bytes(const void* bytes, std::size_t size) {
  if (!streaming_) {
    if (!stream_) stream_ = std::make_unique<Stream>();
    stream_->reset();
    streaming_ = true;
  }
  stream_->add(buffer_.get(), buffered_);
  stream_->add(static_cast<const char*>(bytes), size);
  buffered_ = 0;
}

void ValueDigest::add_value(const Value& value) {
  std::visit(
      [this](const auto& held) {
        using Held = std::decay_t<decltype(held)>;
        if constexpr (std::is_same_v<Held, Null>) add_null();
        if constexpr (std::is_same_v<Held, std::int64_t>) add_integer(held);
        if constexpr (std::is_same_v<Held, double>) add_real(held);
        if constexpr (std::is_same_v<Held, std::string>) add_text(held);
        if constexpr (std::is_same_v<Held, Blob>) add_blob(held.bytes);
      },
      value);
}

void ValueDigest::add_row(const Row& row) {
  add_integer(static_cast<std::int64_t>(row.size()));
  for (const Value& value : row) add_value(value);
}

Digest ValueDigest::finish() {
  if (!streaming_) return digest_of({buffer_.get(), buffered_});
  stream_->add(buffer_.get(), buffered_);
  buffered_ = 0;
  return stream_->digest();
}

}  // namespace quorate
