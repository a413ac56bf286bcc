#include "engines/sqlite/functions/bounded_percentile.hpp"

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <string>

namespace quorate {
namespace {

struct Kind {
  const char* name;
  int arguments;
  // The second argument that stands for the largest value.
  int whole;
  bool interpolates;
};

constexpr std::array<Kind, 4> kKinds{{
    {.name = "median", .arguments = 1, .whole = 1, .interpolates = true},
    {.name = "percentile", .arguments = 2, .whole = 100, .interpolates = true},
    {.name = "percentile_cont", .arguments = 2, .whole = 1, .interpolates = true},
    {.name = "percentile_disc", .arguments = 2, .whole = 1, .interpolates = false},
}};

// The values of a group or a window. SQLite creates it as zeroed memory.
struct Sample {
  // From SQLite's allocator, so that it counts against the request's memory.
  double* values;
  std::size_t size;
  std::size_t capacity;
  // Set once a result has been computed. From then on, the values stay in order.
  bool is_sorted;
  bool has_fraction;
  double fraction;

  double* end() const { return values + size; }

  void sort() {
    if (!is_sorted) std::sort(values, end());
    is_sorted = true;
  }

  // Returns false if there is no memory.
  bool add(double value) {
    if (size == capacity) {
      const std::size_t larger = 2 * capacity + 256;
      void* const moved = sqlite3_realloc64(values, larger * sizeof(double));
      if (moved == nullptr) return false;
      values = static_cast<double*>(moved);
      capacity = larger;
    }
    double* const place = is_sorted ? std::upper_bound(values, end(), value) : end();
    std::copy_backward(place, end(), end() + 1);
    *place = value;
    ++size;
    return true;
  }

  void remove(double value) {
    sort();
    double* const place = std::lower_bound(values, end(), value);
    if (place == end() || *place != value) return;
    std::copy(place + 1, end(), place);
    --size;
  }
};

const Kind& kind_of(sqlite3_context* call) {
  return *static_cast<const Kind*>(sqlite3_user_data(call));
}

// Null before the first row.
Sample* sample_of(sqlite3_context* call) {
  return static_cast<Sample*>(sqlite3_aggregate_context(call, 0));
}

bool is_number(int type) {
  return type == SQLITE_INTEGER || type == SQLITE_FLOAT;
}

void refuse(sqlite3_context* call, const char* before, const std::string& after) {
  const std::string message = std::string(before) + kind_of(call).name + "()" + after;
  sqlite3_result_error(call, message.c_str(), -1);
}

void step(sqlite3_context* call, int count, sqlite3_value** arguments) {
  constexpr double kTolerance = 0.001;
  double fraction = 0.5;
  if (count == 2) {
    const int whole = kind_of(call).whole;
    const int type = sqlite3_value_numeric_type(arguments[1]);
    fraction = sqlite3_value_double(arguments[1]) / whole;
    if (!is_number(type) || fraction < 0 || fraction > 1) {
      return refuse(call, "the fraction argument to ",
                    " is not between 0.0 and " + std::to_string(whole) + ".0");
    }
  }
  auto* const sample = static_cast<Sample*>(sqlite3_aggregate_context(call, sizeof(Sample)));
  if (sample == nullptr) return sqlite3_result_error_nomem(call);
  if (!sample->has_fraction) sample->fraction = fraction;
  sample->has_fraction = true;
  if (std::abs(sample->fraction - fraction) > kTolerance)
    return refuse(call, "the fraction argument to ", " is not the same for all input rows");
  const int type = sqlite3_value_type(arguments[0]);
  if (type == SQLITE_NULL) return;
  if (!is_number(type)) return refuse(call, "input to ", " is not numeric");
  const double value = sqlite3_value_double(arguments[0]);
  if (std::isinf(value)) return refuse(call, "Inf input to ", "");
  if (!sample->add(value)) sqlite3_result_error_nomem(call);
}

void inverse(sqlite3_context* call, int /*count*/, sqlite3_value** arguments) {
  Sample* const sample = sample_of(call);
  if (sample != nullptr && is_number(sqlite3_value_type(arguments[0])))
    sample->remove(sqlite3_value_double(arguments[0]));
}

void compute(sqlite3_context* call) {
  Sample* const sample = sample_of(call);
  if (sample == nullptr || sample->size == 0) return;
  sample->sort();
  const double position = sample->fraction * static_cast<double>(sample->size - 1);
  const auto index = static_cast<std::size_t>(position);
  const double below = sample->values[index];
  const double beyond = position - static_cast<double>(index);
  if (!kind_of(call).interpolates || beyond == 0) return sqlite3_result_double(call, below);
  sqlite3_result_double(call, below + (sample->values[index + 1] - below) * beyond);
}

void finish(sqlite3_context* call) {
  compute(call);
  if (const Sample* const sample = sample_of(call)) sqlite3_free(sample->values);
}

}  // namespace

void install_bounded_percentiles(sqlite3* database) {
  for (const Kind& kind : kKinds) {
    const int code = sqlite3_create_window_function(
        database, kind.name, kind.arguments, SQLITE_UTF8 | SQLITE_INNOCUOUS,
        const_cast<Kind*>(&kind), step, finish, compute, inverse, nullptr);
    if (code != SQLITE_OK) throw SQLite::Exception(database, code);
  }
}

}  // namespace quorate
