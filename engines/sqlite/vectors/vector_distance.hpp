// Distances between vectors, with the precision of a float, as in libSQL.
#pragma once

#include <cstdint>

#include "engines/sqlite/vectors/vector.hpp"

namespace quorate {

enum class VectorMetric : std::uint8_t { cosine, euclidean };

// The cosine distance is not a number if a vector is zero. For bits, it is the number of those that
// differ. Error: sql_error, if the shapes differ, or for the Euclidean distance of bits.
Result<float> vector_distance(const VectorView& left, const VectorView& right, VectorMetric metric);

}  // namespace quorate
