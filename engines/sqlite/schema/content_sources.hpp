// Finds the table whose content a virtual table shows: that of a full-text index with external
// content, or the index whose words fts5vocab and fts4aux list.
#pragma once

#include <optional>
#include <string>

struct sqlite3;

namespace quorate {

// Also takes the name of a table in which a virtual table keeps its data. The result may be a view.
// Throws SQLite::Exception.
std::optional<std::string> content_source_of(sqlite3* database, const std::string& table);

}  // namespace quorate
