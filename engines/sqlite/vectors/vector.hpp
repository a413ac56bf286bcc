// Vectors as libSQL stores them in BLOBs and writes them as text. docs/guides/vectors.md has the
// formats. All errors are sql_error.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

inline constexpr std::size_t kMaxDimensions = 65'536;

// The numbers are those in the last byte of a BLOB.
enum class VectorType : std::uint8_t { f32 = 1, f64 = 2, bit = 3, f8 = 4, f16 = 5, bf16 = 6 };

struct VectorShape {
  VectorType type = VectorType::f32;
  std::size_t dimensions = 0;
  bool operator==(const VectorShape&) const = default;
};

// Reads the declared type of a column, such as F32_BLOB(3). Returns nullopt for any other type.
std::optional<VectorShape> shape_of_type(std::string_view declared);
std::string type_of_shape(const VectorShape& shape);

struct VectorView {
  VectorShape shape;
  // The whole BLOB.
  std::string_view bytes;
};

Result<VectorView> view_vector(std::string_view blob);
std::vector<double> elements_of(const VectorView& vector);
// Precondition: there are at most kMaxDimensions.
std::string encode_vector(std::span<const double> elements, VectorType type);

// The text is like [1, 2.5, -3e2].
Result<std::vector<double>> parse_vector(std::string_view text);
// Writes six digits of each element.
std::string format_vector(std::span<const double> elements);

}  // namespace quorate
