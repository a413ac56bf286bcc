#include "server/http/header_map.hpp"

#include <algorithm>

#include "base/util/ascii.hpp"

namespace quorate {

void HeaderMap::add(std::string_view name, std::string_view value) {
  fields_.push_back({static_cast<std::uint32_t>(text_.size()),
                     static_cast<std::uint32_t>(name.size()),
                     static_cast<std::uint32_t>(value.size())});
  names_ |= bit_of(name);
  text_.append(name).append(value);
}

void HeaderMap::remove(std::string_view name) {
  std::erase_if(fields_, [&](const Field& field) { return is_named(field, name); });
}

bool HeaderMap::is_named(const Field& field, std::string_view name) const {
  if (field.name_size != name.size()) return false;
  return equal_ignoring_case(std::string_view(text_).substr(field.name_begin, name.size()), name);
}

std::string_view HeaderMap::first_of(std::string_view name) const {
  for (const Field& field : fields_) {
    if (is_named(field, name)) {
      return std::string_view(text_).substr(field.name_begin + field.name_size, field.value_size);
    }
  }
  return {};
}

std::size_t HeaderMap::count_of(std::string_view name) const {
  return static_cast<std::size_t>(
      std::ranges::count_if(fields_, [&](const Field& field) { return is_named(field, name); }));
}

std::string HeaderMap::joined(std::string_view name) const {
  std::string list;
  for (const Field& field : fields_) {
    if (!is_named(field, name)) continue;
    if (!list.empty()) list += ", ";
    list += std::string_view(text_).substr(field.name_begin + field.name_size, field.value_size);
  }
  return list;
}

void HeaderMap::clear() {
  text_.clear();
  fields_.clear();
  names_ = 0;
}

}  // namespace quorate
