#include "server/door/rows/row_hash.hpp"

#include <xxhash.h>

#include <cmath>

#include "engines/sqlite/base/raw_statement.hpp"

namespace quorate {
void put_canonical(std::string& bytes, const ValueView& value) {
  const auto put_real = [&bytes](double real) {
    const bool is_exact = std::abs(real) < kExactIntegers && real == std::trunc(real);
    if (is_exact) return value_bytes::put(bytes, static_cast<std::int64_t>(real));
    value_bytes::put(bytes, real);
  };
  if (const auto* integer = std::get_if<std::int64_t>(&value))
    return put_real(static_cast<double>(*integer));
  if (const auto* real = std::get_if<double>(&value)) return put_real(*real);
  put_view(bytes, value);
}

void RowHash::add(const ColumnShape& column, const ValueView& value) {
  if (!column.is_reported) return;
  const std::size_t begin = bytes_.size();
  put_canonical(bytes_, value);
  if (column.default_bytes.empty()) return;
  if (std::string_view(bytes_).substr(begin) != column.default_bytes) return;
  bytes_.resize(begin);
  value_bytes::put_null(bytes_);
}

std::uint64_t RowHash::finish() {
  const std::uint64_t hash = XXH3_64bits(bytes_.data(), bytes_.size());
  bytes_.clear();
  return hash == 0 ? 1 : hash;
}

}  // namespace quorate
