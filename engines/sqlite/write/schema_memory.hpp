// Limits the memory of the parsed schema. Each connection to the database has its own, which can
// take much more than its text.
//
// Measuring walks the whole schema. So it is left out for a definition that is too short to reach
// the limit, whatever it says.
//
// Threads: the connection's.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "base/util/error.hpp"

struct sqlite3;

namespace quorate {

class SchemaMemory {
 public:
  explicit SchemaMemory(sqlite3* database) : database_(database) {}

  void before_definition(std::string_view sql);
  // Error: limit_exceeded, if the definition has made the schema larger, and it is above the limit.
  Result<void> after_definition();
  // Must be called when anything else may have changed the schema.
  void forget() { most_measured_.reset(); }

 private:
  std::size_t measure();

  sqlite3* database_;
  // It never falls, because a rollback may bring back what was dropped.
  std::optional<std::size_t> most_measured_;
  // The most that the definitions since the last measurement can have added.
  std::size_t unmeasured_ = 0;
  // Before the running definition, if that is measured.
  std::optional<std::size_t> before_;
};

}  // namespace quorate
