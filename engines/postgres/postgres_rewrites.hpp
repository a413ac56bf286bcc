// TRUNCATE and some forms of ALTER TABLE give a table a new file, which looks empty to a
// transaction that began before. PostgreSQL reports no conflict for that.
#pragma once

#include "base/util/error.hpp"

namespace quorate {

// Whether the transaction has used such a table. pg_class is read as of its start, and
// pg_relation_filenode() as of now. pg_locks is slow, so it comes last.
inline constexpr const char* kMetRewrittenTable =
    "EXISTS (SELECT FROM pg_catalog.pg_class WHERE CASE WHEN xmax = '0' OR relfilenode = 0 OR "
    "relkind NOT IN ('r', 'm') "
    "THEN false WHEN relfilenode = pg_catalog.pg_relation_filenode(oid) THEN false "
    "ELSE oid IN (SELECT relation FROM pg_catalog.pg_locks WHERE pid = "
    "pg_catalog.pg_backend_pid()) END)";

inline Error rewritten_table() {
  return {.code = ErrorCode::overloaded, .message = "A table was rewritten meanwhile. Retry."};
}

}  // namespace quorate
