// Writes result rows. A large result can be written in several calls, each for the rows from
// `begin` up to, but not including, `end`.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/data/value.hpp"
#include "base/json/json_writer.hpp"

namespace quorate {

enum class RowShape { arrays, objects };

void append_row_as_array(std::string& out, const Row& row, IntegerStyle integers);
// Appends the rows without the enclosing brackets, with a comma before every row except row 0.
void append_rows_as_arrays(std::string& out, const std::vector<Row>& rows, std::size_t begin,
                           std::size_t end, IntegerStyle integers);

// Writes rows as objects, with the column names as keys.
class ObjectRowWriter {
 public:
  explicit ObjectRowWriter(const std::vector<std::string>& columns);
  void append(std::string& out, const Row& row, IntegerStyle integers) const;
  void append(std::string& out, const std::vector<Row>& rows, std::size_t begin, std::size_t end,
              IntegerStyle integers) const;

 private:
  // Text before each value: {"id": or ,"name":
  std::vector<std::string> prefixes_;
};

// Returns the name of a column that occurs twice, or nullptr. Rows with such a column cannot be
// written as objects.
const std::string* find_repeated_column(const std::vector<std::string>& columns);

}  // namespace quorate
