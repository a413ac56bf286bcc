// Turns INSERTs that differ only in their literals into one statement with rows of parameters,
// which SQLite compiles once. Most of a dump consists of these.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "protocol/sql/transaction.hpp"

namespace quorate {

class JoinedInserts {
 public:
  bool empty() const { return rows_.count() == 0; }

  // Begins with this statement. Returns false unless it inserts one row of literals.
  // Precondition: empty().
  bool begin(std::string_view statement);
  // Adds the first statement of the text if it is like the others, and returns where it ends.
  // Otherwise returns 0.
  std::size_t add(std::string_view text);
  // Precondition: !empty().
  Statement take();

 private:
  // Up to and including the parenthesis after VALUES.
  std::string head_;
  std::size_t width_ = 0;
  ParameterRowsWriter rows_;
};

}  // namespace quorate
