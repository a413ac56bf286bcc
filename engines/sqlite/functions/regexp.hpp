// The operator REGEXP, and regexpi() which ignores case. They use RE2, whose time grows only with
// the length of the text times the size of the pattern, and they limit that product.
#pragma once

struct sqlite3;

namespace quorate {

// Returns SQLite's result code.
int install_regexp(sqlite3* database);

}  // namespace quorate
