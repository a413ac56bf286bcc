// Inserts the rows of a CSV file.
#pragma once

#include <cstddef>
#include <string>

#include "server/client/api_client.hpp"

namespace quorate {

struct Imported {
  std::size_t rows = 0;
  // Rows that a constraint or trigger has left out.
  std::size_t ignored = 0;
  bool is_new_table = false;
  // What its triggers have done with the rows is not known.
  bool is_view = false;
};

// Sends some thousand rows with each transaction. A header
// names the table's columns, or those of a new table; without one, each line has all columns. An
// empty field without quotes is NULL. An error says from which line on the file is not imported.
Result<Imported> import_csv(ApiClient& server, const std::string& file, const std::string& table,
                            bool has_header);

}  // namespace quorate
