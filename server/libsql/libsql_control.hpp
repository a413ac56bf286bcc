// What statements mean to a libSQL client's connection.
#pragma once

#include "base/data/value.hpp"
#include "base/sql/sql_words.hpp"
#include "server/api/transactions/open_transaction.hpp"

namespace quorate {

bool is_begin(const SqlScan& scan);
// Also BEGIN, if what follows may only read.
bool is_read_only_begin(const SqlScan& scan);
// Of a BEGIN.
TransactionKind kind_begun_by(const SqlScan& scan);
// BEGIN, COMMIT, SAVEPOINT and the like, or nothing at all.
bool is_control(const SqlScan& scan);
// Whether it cannot change anything.
bool is_query(const SqlScan& scan);
// Unlike is_query(), it knows the PRAGMAs that write.
bool may_write_database(const SqlScan& scan);

// What tools set for a connection of their own has no meaning here. Returns the value that it
// always has, or null for something else.
const Value* connection_setting(const SqlScan& scan);

}  // namespace quorate
