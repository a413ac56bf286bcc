// .databases, .tables, .schema and .indexes. An empty name of a table stands for all tables.
#pragma once

#include <string>

#include "clients/cli/shell/session/shell_session.hpp"

namespace quorate {

Result<void> show_databases(ShellSession& session);
// `pattern` is one of LIKE.
Result<void> show_tables(ShellSession& session, const std::string& pattern = "");
// With SQLite, a name with % is such a pattern.
Result<void> show_schema(ShellSession& session, const std::string& table);
Result<void> show_indexes(ShellSession& session, const std::string& table);

}  // namespace quorate
