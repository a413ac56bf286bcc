// Encodes values as bytes, the way rows are stored in log entries and messages. Each value is a tag
// byte followed by: for an integer, its zigzag encoding as a LEB128 variable-length number; for a
// real, 8 bytes; for TEXT and BLOB, the length as such a number, and the bytes. Inline, because
// this runs for every value of every row.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <variant>

#include "base/data/value.hpp"

namespace quorate {

// Values that do not own their bytes.
struct BlobView {
  std::string_view bytes;
  bool operator==(const BlobView&) const = default;
};
using ValueView = std::variant<Null, std::int64_t, double, std::string_view, BlobView>;

Value to_value(const ValueView& view);

namespace value_bytes {

enum class Tag : char { null, integer, real, text, blob };

inline constexpr int kBitsPerByte = 7;
inline constexpr std::uint64_t kMoreFollows = 0x80;

inline void put_number(std::string& out, std::uint64_t number) {
  // 64 bits, seven per byte.
  std::array<char, 10> bytes;
  std::size_t size = 0;
  for (; number >= kMoreFollows; number >>= kBitsPerByte)
    bytes[size++] = static_cast<char>(number | kMoreFollows);
  bytes[size++] = static_cast<char>(number);
  out.append(bytes.data(), size);
}

inline void put_null(std::string& out) {
  out += static_cast<char>(Tag::null);
}
inline void put(std::string& out, std::int64_t value) {
  out += static_cast<char>(Tag::integer);
  const auto sign = static_cast<std::uint64_t>(value >> 63);
  put_number(out, static_cast<std::uint64_t>(value) << 1U ^ sign);
}
inline void put(std::string& out, double value) {
  out += static_cast<char>(Tag::real);
  out.append(reinterpret_cast<const char*>(&value), sizeof(value));
}
inline void put_text(std::string& out, std::string_view text) {
  out += static_cast<char>(Tag::text);
  put_number(out, text.size());
  out += text;
}
inline void put_blob(std::string& out, std::string_view bytes) {
  out += static_cast<char>(Tag::blob);
  put_number(out, bytes.size());
  out += bytes;
}
void put(std::string& out, const Value& value);

// These remove what they read from the front of `rest`, and return false if it is missing or
// malformed.
inline bool take_number(std::string_view& rest, std::uint64_t& number) {
  number = 0;
  std::size_t used = 0;
  for (int shift = 0; used < rest.size() && shift < 64; shift += kBitsPerByte) {
    const auto byte = static_cast<unsigned char>(rest[used++]);
    number |= (byte & (kMoreFollows - 1)) << shift;
    if (byte < kMoreFollows) {
      rest.remove_prefix(used);
      return true;
    }
  }
  return false;
}
inline bool take_bytes(std::string_view& rest, std::string_view& bytes) {
  std::uint64_t size = 0;
  if (!take_number(rest, size) || size > rest.size()) return false;
  bytes = rest.substr(0, size);
  rest.remove_prefix(size);
  return true;
}
inline bool take(std::string_view& rest, ValueView& value) {
  if (rest.empty()) return false;
  const auto tag = static_cast<Tag>(rest.front());
  rest.remove_prefix(1);
  switch (tag) {
    case Tag::null: value = Null{}; return true;
    case Tag::integer: {
      std::uint64_t code = 0;
      if (!take_number(rest, code)) return false;
      value = static_cast<std::int64_t>(code >> 1U ^ (0 - (code & 1U)));
      return true;
    }
    case Tag::real: {
      double real = 0;
      if (rest.size() < sizeof(real)) return false;
      std::memcpy(&real, rest.data(), sizeof(real));
      rest.remove_prefix(sizeof(real));
      value = real;
      return true;
    }
    case Tag::text: {
      std::string_view text;
      if (!take_bytes(rest, text)) return false;
      value = text;
      return true;
    }
    case Tag::blob: {
      BlobView blob;
      if (!take_bytes(rest, blob.bytes)) return false;
      value = blob;
      return true;
    }
  }
  return false;
}

}  // namespace value_bytes
}  // namespace quorate
