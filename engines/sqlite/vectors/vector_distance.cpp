#include "engines/sqlite/vectors/vector_distance.hpp"

#include <array>
#include <bit>
#include <cmath>
#include <cstring>
#include <numeric>

namespace quorate {
namespace {

// Adds up term(left[i], right[i]). The sums of the lanes are independent, so the compiler uses
// vector instructions, and the result does not depend on how wide these are.
template <typename Number, typename Term>
double sum_of_terms(const void* left, const void* right, std::size_t count, Term term) {
  constexpr std::size_t kLanes = 16;
  // A BLOB is not aligned.
  const auto at = [](const void* numbers, std::size_t i) {
    Number number{};
    std::memcpy(&number, static_cast<const char*>(numbers) + i * sizeof(Number), sizeof(Number));
    return number;
  };
  std::array<Number, kLanes> sums{};
  std::size_t i = 0;
  for (; i + kLanes <= count; i += kLanes) {
    for (std::size_t lane = 0; lane < kLanes; ++lane)
      sums[lane] += term(at(left, i + lane), at(right, i + lane));
  }
  Number rest = 0;
  for (; i < count; ++i) rest += term(at(left, i), at(right, i));
  return std::accumulate(sums.begin(), sums.end(), double{rest});
}

template <typename Number>
float distance_of(const void* left, const void* right, std::size_t count, VectorMetric metric) {
  if (metric == VectorMetric::euclidean) {
    const auto squared = [](Number a, Number b) { return (a - b) * (a - b); };
    return static_cast<float>(std::sqrt(sum_of_terms<Number>(left, right, count, squared)));
  }
  const auto dot = [count](const void* first, const void* second) {
    return sum_of_terms<Number>(first, second, count, [](Number a, Number b) { return a * b; });
  };
  return static_cast<float>(1 - dot(left, right) / std::sqrt(dot(left, left) * dot(right, right)));
}

float differing_bits(const VectorView& left, const VectorView& right) {
  const std::size_t bits = left.shape.dimensions;
  int count = 0;
  for (std::size_t i = 0; 8 * i < bits; ++i) {
    const unsigned used = bits - 8 * i < 8 ? (1U << (bits % 8)) - 1 : 0xff;
    count += std::popcount(static_cast<unsigned char>(left.bytes[i] ^ right.bytes[i]) & used);
  }
  return static_cast<float>(count);
}

}  // namespace

Result<float> vector_distance(const VectorView& left, const VectorView& right,
                              VectorMetric metric) {
  if (left.shape != right.shape) {
    return fail(ErrorCode::sql_error, "The vectors must have the same type and dimensions, not " +
                                          type_of_shape(left.shape) + " and " +
                                          type_of_shape(right.shape) + '.');
  }
  const std::size_t count = left.shape.dimensions;
  switch (left.shape.type) {
    case VectorType::f32:
      return distance_of<float>(left.bytes.data(), right.bytes.data(), count, metric);
    case VectorType::f64:
      return distance_of<double>(left.bytes.data(), right.bytes.data(), count, metric);
    case VectorType::bit:
      if (metric == VectorMetric::cosine) return differing_bits(left, right);
      return fail(ErrorCode::sql_error, "Vectors of bits have no L2 distance.");
    default:
      return distance_of<double>(elements_of(left).data(), elements_of(right).data(), count,
                                 metric);
  }
}

}  // namespace quorate
