#include "engines/sqlite/vectors/vector_functions.hpp"

#include <sqlite3.h>

#include <array>
#include <cstring>

#include "engines/sqlite/vectors/vector_distance.hpp"
#include "engines/sqlite/vectors/vector_index.hpp"

namespace quorate {
namespace {

std::string_view bytes_in(sqlite3_value* value) {
  const auto* const bytes = static_cast<const char*>(sqlite3_value_blob(value));
  return {bytes, static_cast<std::size_t>(sqlite3_value_bytes(value))};
}

Result<std::vector<double>> elements_in(sqlite3_value* value) {
  if (sqlite3_value_type(value) == SQLITE_TEXT) return parse_vector(bytes_in(value));
  std::string unused;
  const Result<VectorView> vector = vector_in(value, VectorType::f32, unused);
  if (!vector) return fail(vector);
  return elements_of(*vector);
}

void fail_call(sqlite3_context* call, const Error& error) {
  sqlite3_result_error(call, error.message.c_str(), -1);
}

template <VectorType Type>
void convert_vector(sqlite3_context* call, int, sqlite3_value** arguments) {
  if (sqlite3_value_type(arguments[0]) == SQLITE_BLOB) {
    // Scaling to bytes a second time would change them.
    const Result<VectorView> given = view_vector(bytes_in(arguments[0]));
    if (given && given->shape.type == Type) return sqlite3_result_value(call, arguments[0]);
  }
  const Result<std::vector<double>> elements = elements_in(arguments[0]);
  if (!elements) return fail_call(call, elements.error());
  const std::string blob = encode_vector(*elements, Type);
  sqlite3_result_blob64(call, blob.data(), blob.size(), SQLITE_TRANSIENT);
}

void extract_vector(sqlite3_context* call, int, sqlite3_value** arguments) {
  const Result<std::vector<double>> elements = elements_in(arguments[0]);
  if (!elements) return fail_call(call, elements.error());
  const std::string text = format_vector(*elements);
  sqlite3_result_text64(call, text.data(), text.size(), SQLITE_TRANSIENT, SQLITE_UTF8);
}

// Parses text only once if it is the same for all rows. The memory is SQLite's, and so is counted.
Result<VectorView> remembered_vector(sqlite3_context* call, sqlite3_value** arguments, int place,
                                     std::string& buffer) {
  if (const auto* const kept = static_cast<const char*>(sqlite3_get_auxdata(call, place))) {
    std::size_t size = 0;
    std::memcpy(&size, kept, sizeof(size));
    return view_vector({kept + sizeof(size), size});
  }
  Result<VectorView> vector = vector_in(arguments[place], VectorType::f32, buffer);
  const std::size_t size = buffer.size();
  if (!vector || size == 0) return vector;
  if (auto* const kept = static_cast<char*>(sqlite3_malloc64(sizeof(size) + size))) {
    std::memcpy(kept, &size, sizeof(size));
    buffer.copy(kept + sizeof(size), size);
    sqlite3_set_auxdata(call, place, kept, sqlite3_free);
  }
  return vector;
}

template <VectorMetric Metric>
void measure_distance(sqlite3_context* call, int, sqlite3_value** arguments) {
  std::array<std::string, 2> buffers;
  const Result<VectorView> left = remembered_vector(call, arguments, 0, buffers[0]);
  if (!left) return fail_call(call, left.error());
  const Result<VectorView> right = remembered_vector(call, arguments, 1, buffers[1]);
  if (!right) return fail_call(call, right.error());
  const Result<float> distance = vector_distance(*left, *right, Metric);
  if (!distance) return fail_call(call, distance.error());
  sqlite3_result_double(call, *distance);
}

// SQLite calls it for each row that is written, which is the chance to refuse the row. The index
// stores only the result.
void check_indexed_vector(sqlite3_context* call, int count, sqlite3_value** arguments) {
  if (count == 0) return sqlite3_result_error(call, "libsql_vector_idx() takes a column.", -1);
  if (sqlite3_value_type(arguments[0]) == SQLITE_NULL) return;
  const std::optional<VectorShape> shape =
      count > 1 ? shape_of_option(bytes_in(arguments[count - 1])) : std::nullopt;
  std::string buffer;
  const Result<VectorView> vector = shape ? vector_for_index(arguments[0], *shape, buffer)
                                          : vector_in(arguments[0], VectorType::f32, buffer);
  if (!vector) return fail_call(call, vector.error());
  sqlite3_result_int(call, 1);
}

struct VectorFunction {
  const char* name;
  int arguments;
  void (*run)(sqlite3_context*, int, sqlite3_value**);
};

constexpr auto kVectorFunctions = std::to_array<VectorFunction>({
    {"vector", 1, convert_vector<VectorType::f32>},
    {"vector32", 1, convert_vector<VectorType::f32>},
    {"vector64", 1, convert_vector<VectorType::f64>},
    {"vector16", 1, convert_vector<VectorType::f16>},
    {"vectorb16", 1, convert_vector<VectorType::bf16>},
    {"vector8", 1, convert_vector<VectorType::f8>},
    {"vector1bit", 1, convert_vector<VectorType::bit>},
    {"vector_extract", 1, extract_vector},
    {"vector_distance_cos", 2, measure_distance<VectorMetric::cosine>},
    {"vector_distance_l2", 2, measure_distance<VectorMetric::euclidean>},
    {kVectorIndexFunction, -1, check_indexed_vector},
});

}  // namespace

int install_vector_functions(sqlite3* database) {
  for (const VectorFunction& function : kVectorFunctions) {
    const int code =
        sqlite3_create_function_v2(database, function.name, function.arguments,
                                   SQLITE_UTF8 | SQLITE_DETERMINISTIC | SQLITE_INNOCUOUS, nullptr,
                                   function.run, nullptr, nullptr, nullptr);
    if (code != SQLITE_OK) return code;
  }
  return SQLITE_OK;
}

Result<VectorView> vector_in(sqlite3_value* value, VectorType type_of_text, std::string& buffer) {
  const int type = value == nullptr ? SQLITE_NULL : sqlite3_value_type(value);
  if (type == SQLITE_BLOB) return view_vector(bytes_in(value));
  if (type != SQLITE_TEXT) {
    return fail(ErrorCode::sql_error, std::string("A vector is a BLOB or text, not ") +
                                          (type == SQLITE_NULL ? "NULL." : "a number."));
  }
  const Result<std::vector<double>> elements = parse_vector(bytes_in(value));
  if (!elements) return fail(elements);
  buffer = encode_vector(*elements, type_of_text);
  return view_vector(buffer);
}

Result<VectorView> vector_for_index(sqlite3_value* value, const VectorShape& shape,
                                    std::string& buffer) {
  Result<VectorView> vector = vector_in(value, shape.type, buffer);
  if (!vector || vector->shape == shape) return vector;
  // Applications look for these words of libSQL's.
  if (vector->shape.dimensions != shape.dimensions) {
    return fail(ErrorCode::sql_error, "vector index: dimensions are different: " +
                                          std::to_string(vector->shape.dimensions) +
                                          " != " + std::to_string(shape.dimensions));
  }
  return fail(ErrorCode::sql_error, "The vector index takes " + type_of_shape(shape) + ", not " +
                                        type_of_shape(vector->shape) + '.');
}

}  // namespace quorate
