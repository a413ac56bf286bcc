// VACUUM and REINDEX of the whole database, an undo, a step of a volume, and schema changes. They
// cannot be split, so only their deadline limits them, and other writes wait.
#pragma once

#include "protocol/sql/transaction.hpp"

namespace quorate {

// Whether it begins with the command that undoes a transaction.
bool is_undo(const Transaction& transaction);

// Whether it is VACUUM or REINDEX alone, or VACUUM after PRAGMA auto_vacuum, or an undo or a step
// of a volume by a client that has the right to those.
bool is_maintenance(const Transaction& transaction);

// Whether one of its statements is CREATE, ALTER, DROP, REINDEX or ANALYZE, and its client has the
// right to those. Creating something temporary does not count.
bool changes_schema(const Transaction& transaction);

}  // namespace quorate
