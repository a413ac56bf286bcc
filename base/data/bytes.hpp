// Encodes fields as bytes for log entries and messages: little-endian fixed-width integers and
// length-prefixed strings. Malformed input can only make a Decoder fail, because every length is
// checked against the remaining bytes.
#pragma once

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "base/data/value.hpp"

namespace quorate {

static_assert(std::endian::native == std::endian::little, "the byte order of logs and messages");

class Encoder {
 public:
  template <typename T>
    requires std::is_arithmetic_v<T>
  void put(T value) {
    bytes_.append(reinterpret_cast<const char*>(&value), sizeof(value));
  }
  void put(std::string_view text) {
    put(static_cast<std::uint32_t>(text.size()));
    // Otherwise, the next field would move a long text to a buffer of twice the size.
    if (text.size() >= kLongTextBytes) reserve_more(text.size());
    bytes_.append(text);
  }
  void put(const Value& value) {
    put(static_cast<std::uint8_t>(value.index()));
    if (const auto* integer = std::get_if<std::int64_t>(&value)) put(*integer);
    if (const auto* real = std::get_if<double>(&value)) put(*real);
    if (const auto* text = std::get_if<std::string>(&value)) put(std::string_view(*text));
    if (const auto* blob = std::get_if<Blob>(&value)) put(std::string_view(blob->bytes));
  }
  // Makes room for so many bytes, and a few short fields.
  void reserve_more(std::size_t bytes) { bytes_.reserve(bytes_.size() + bytes + kSpareBytes); }
  std::string take() { return std::move(bytes_); }

 private:
  static constexpr std::size_t kLongTextBytes = 64UL * 1024;
  static constexpr std::size_t kSpareBytes = 256;

  std::string bytes_;
};

// After the first failure, every read returns zero or an empty value. Check failed() at the end.
class Decoder {
 public:
  explicit Decoder(std::string_view bytes) : rest_(bytes) {}

  template <typename T>
    requires(std::is_arithmetic_v<T> && !std::is_same_v<T, bool>)
  T get() {
    T value{};
    if (!need(sizeof(T))) return value;
    rest_.copy(reinterpret_cast<char*>(&value), sizeof(T));
    rest_.remove_prefix(sizeof(T));
    return value;
  }
  bool get_bool() {
    const auto value = get<std::uint8_t>();
    if (value > 1) refuse();
    return value == 1;
  }
  std::string get_string() { return std::string(get_view()); }
  // Returns a view into the bytes being decoded.
  std::string_view get_view() {
    const auto size = get<std::uint32_t>();
    if (!need(size)) return {};
    const std::string_view text = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return text;
  }
  // Reads the number of items that follow, each of at least `item_bytes`. Fails if the remaining
  // bytes cannot hold that many.
  std::uint32_t get_count(std::size_t item_bytes) {
    const auto count = get<std::uint32_t>();
    return need(count * item_bytes) ? count : 0;
  }
  Value get_value() {
    switch (get<std::uint8_t>()) {
      case 0: return Null{};
      case 1: return get<std::int64_t>();
      case 2: return get<double>();
      case 3: return get_string();
      case 4: return Blob{get_string()};
      default: refuse(); return Null{};
    }
  }
  // Marks the input as invalid.
  void refuse() { failed_ = true; }
  bool failed() const { return failed_; }
  bool at_end() const { return rest_.empty(); }

 private:
  bool need(std::size_t size) {
    if (rest_.size() < size) failed_ = true;
    return !failed_;
  }

  std::string_view rest_;
  bool failed_ = false;
};

}  // namespace quorate
