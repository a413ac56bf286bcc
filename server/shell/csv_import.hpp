// Inserts the rows of a CSV file.
#pragma once

#include <cstddef>
#include <string>

#include "server/api_client.hpp"

namespace quorate {

// Sends some thousand rows with each transaction, and returns how many were inserted. A header
// names the table's columns, or those of a new table; without one, each line has all columns. An
// empty field without quotes is NULL. An error says how many rows were inserted before it.
Result<std::size_t> import_csv(ApiClient& server, const std::string& file, const std::string& table,
                               bool has_header);

}  // namespace quorate
