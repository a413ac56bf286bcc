// Inserts the rows of a CSV file.
#pragma once

#include <cstddef>
#include <string>

#include "server/api_client.hpp"

namespace quorate {

// Sends some thousand rows with each transaction, and returns how many were inserted. If the first
// line names the table's columns, or those of a new table, it is no row; one that mixes columns
// with other text is an error. An empty field without quotes is NULL. An error says how many rows
// were inserted before it.
Result<std::size_t> import_csv(ApiClient& server, const std::string& file,
                               const std::string& table);

}  // namespace quorate
