// Recognizes statements that are certain to be fast.
#pragma once

#include <string>

struct sqlite3;

namespace quorate {

// Returns true for a statement that looks up single rows by unique keys and returns their values.
// Its program has no loops and calls no functions, so each instruction runs at most once. Compiles
// the statement again; the caller must already have compiled it successfully.
bool is_point_read(sqlite3* database, const std::string& sql);

}  // namespace quorate
