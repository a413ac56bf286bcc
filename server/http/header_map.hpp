// The header fields of a request, stored in a single buffer that is reused for the next request.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

class HeaderMap {
 public:
  void add(std::string_view name, std::string_view value);
  // Removes all fields with this name.
  void remove(std::string_view name);

  // Returns the value of the first field with this name, ignoring case; empty if there is none. The
  // view is valid until add() or clear().
  std::string_view find(std::string_view name) const {
    return may_have(name) ? first_of(name) : std::string_view();
  }
  std::size_t count(std::string_view name) const { return may_have(name) ? count_of(name) : 0; }
  // Returns the values of all fields with this name as a comma-separated list (RFC 9110 §5.2).
  std::string joined(std::string_view name) const;

  // Total size of all names and values.
  std::size_t bytes() const { return text_.size(); }
  void clear();

 private:
  struct Field {
    std::uint32_t name_begin;
    std::uint32_t name_size;
    // The value directly follows the name.
    std::uint32_t value_size;
  };
  // Most fields that are looked for are not there.
  static std::uint64_t bit_of(std::string_view name) {
    return std::uint64_t{1} << ((name.size() + (name.empty() ? 0 : 7 * (name.back() & 31))) % 64);
  }
  bool may_have(std::string_view name) const { return (names_ & bit_of(name)) != 0; }
  std::string_view first_of(std::string_view name) const;
  std::size_t count_of(std::string_view name) const;
  bool is_named(const Field& field, std::string_view name) const;

  std::string text_;
  std::vector<Field> fields_;
  // The bit_of() each name.
  std::uint64_t names_ = 0;
};

}  // namespace quorate
