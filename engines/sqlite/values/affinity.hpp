// To what SQLite converts the values of a column:
// https://sqlite.org/datatype3.html#determination_of_column_affinity
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/util/ascii.hpp"

namespace quorate {

enum class Affinity : std::uint8_t { integer, text, blob, real, numeric };

inline Affinity affinity_of(std::string_view declared, bool is_strict) {
  const std::string type = to_upper(declared);
  if (type.contains("INT")) return Affinity::integer;
  if (type.contains("CHAR") || type.contains("CLOB") || type.contains("TEXT"))
    return Affinity::text;
  if (type.empty() || type.contains("BLOB") || (is_strict && type == "ANY")) return Affinity::blob;
  if (type.contains("REAL") || type.contains("FLOA") || type.contains("DOUB"))
    return Affinity::real;
  return Affinity::numeric;
}

}  // namespace quorate
