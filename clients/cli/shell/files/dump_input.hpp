// A dump is not run statement by statement. The shell recognizes one of the sqlite3 shell by its
// first lines, and sends it as it reads it. Any other one begins like an ordinary transaction, so
// it is known only at its COMMIT.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/sql/sql_lexer.hpp"
#include "base/text/text_file.hpp"
#include "clients/cpp/api_client.hpp"

namespace quorate {

enum class DumpStart : std::uint8_t { no, maybe, yes };

// Tells from the first lines of a script whether it begins as a dump of the sqlite3 shell does.
DumpStart dump_start_of(std::string_view lines);

// Runs these first lines and the rest of the file as one transaction, with a progress bar.
Result<void> load_dump(ApiClient& server, std::string_view start, TextFile& rest);

// Whether this transaction is a dump that may take longer than one request.
bool is_long_dump(std::string_view script, SqlDialect dialect);
Result<void> load_dump(ApiClient& server, std::string_view script);

}  // namespace quorate
