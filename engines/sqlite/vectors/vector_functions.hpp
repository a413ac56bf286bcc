// libSQL's scalar functions for vectors: vector32() and its like, vector_extract(),
// vector_distance_cos(), vector_distance_l2(), and libsql_vector_idx().
#pragma once

#include <string>

#include "engines/sqlite/vectors/vector.hpp"

struct sqlite3;
struct sqlite3_value;

namespace quorate {

// Returns SQLite's result code.
int install_vector_functions(sqlite3* database);

// Reads a BLOB, or text. Text becomes a vector of `type_of_text` in `buffer`. The view points into
// the value or the buffer. Error: sql_error.
Result<VectorView> vector_in(sqlite3_value* value, VectorType type_of_text, std::string& buffer);

// The same for a vector that an index of this shape must take.
Result<VectorView> vector_for_index(sqlite3_value* value, const VectorShape& shape,
                                    std::string& buffer);

}  // namespace quorate
