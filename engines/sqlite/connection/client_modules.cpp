#include "engines/sqlite/connection/client_modules.hpp"

#include <sqlite3.h>

#include <array>

namespace quorate {

// SQLite adds the modules pragma_* and jsonb_* when a statement names them. The authorizer decides
// on the PRAGMAs. dbstat shows only the sizes of pages.
void keep_only_client_modules(sqlite3* database) {
  auto allowed = std::to_array<const char*>({"dbstat", "fts3", "fts3tokenize", "fts4", "fts4aux",
                                             "fts5", "fts5vocab", "json_each", "json_tree", "rtree",
                                             "rtree_i32", nullptr});
  sqlite3_drop_modules(database, allowed.data());
}

}  // namespace quorate
