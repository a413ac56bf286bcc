// Prints results in the format and to the output that the user has chosen.
#pragma once

#include <string>
#include <string_view>

#include "base/sql/sql_words.hpp"
#include "clients/cli/shell/session/shell_session.hpp"

namespace quorate {

// Runs the query. Unless the format aligns its columns, rows are printed as they arrive, and there
// may be any number of them. With `counts_rows`, their number follows a table.
Result<void> print_query(ShellSession& session, const std::string& sql, const SqlScan& scan,
                         bool counts_rows);

// Prints a result with `columns` and `rows`.
Result<void> print_result(ShellSession& session, const JsonTree& result, bool counts_rows = false);

// Prints whole lines as one result. On a terminal, control characters are replaced.
Result<void> print_text(ShellSession& session, std::string_view text);

}  // namespace quorate
