// A piece of SQL together with the values of its `?` placeholders.
#pragma once

#include <string>
#include <string_view>

#include "base/data/value.hpp"

namespace quorate {

struct SqlText {
  std::string sql = {};
  Row values = {};

  SqlText& add(std::string_view text) {
    sql += text;
    return *this;
  }
  SqlText& add(const SqlText& text) {
    values.insert(values.end(), text.values.begin(), text.values.end());
    return add(text.sql);
  }
  // Adds the next item of a list. An empty item is left out.
  SqlText& join(std::string_view separator, const SqlText& item) {
    if (!sql.empty() && !item.sql.empty()) add(separator);
    return add(item);
  }
};

}  // namespace quorate
