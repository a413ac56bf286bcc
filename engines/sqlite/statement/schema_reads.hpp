// Points a client's reads of sqlite_schema at the schema that clients see (client_schema.hpp).
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// Replaces the table wherever a FROM clause names it. Returns nullopt if none does. Definitions of
// views and triggers stay as they are, because backups must work in any SQLite.
std::optional<std::string> redirect_schema_reads(std::string_view sql);

// SQLite names a result column by the text of its expression. Undoes the replacement in such a
// name.
std::string without_redirection(std::string_view name);

// Whether the statement is PRAGMA table_list, in any of its forms.
bool is_table_list(std::string_view sql);

}  // namespace quorate
