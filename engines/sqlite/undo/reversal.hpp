// Gives rows back the values that they had before a set of changes, in whatever order those were
// made. No trigger fires, and no foreign key acts. A row is left as it is, as a conflict, if it is
// no longer as the changes left it, or if its earlier values would break a constraint or make a
// reference mean another row. So is each row that depends on such a row.
//
// Threads: the connection's. Throws SQLite::Exception and ThrownError. After any failure, the
// caller must roll back. The settings of the connection are as before in every case.
#pragma once

#include "base/util/error.hpp"
#include "base/util/shared_value.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/history/batch_history.hpp"
#include "engines/sqlite/undo/identity_check.hpp"
#include "engines/sqlite/undo/net_changes.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate {

struct ReversalContext {
  // In the open write transaction.
  Connection& connection;
  BatchHistory& batch;
  const SharedValue<Rights>& rights;
  IdentityCheck& identities;
  // The first conflict is an error.
  bool needs_all = false;
};

// Notes the conflicts in `changes`. Errors: precondition_failed (a table is gone or was redefined,
// or the conflicts depend on each other too deeply), version_conflict.
Result<void> reverse_changes(NetChanges& changes, const ReversalContext& context);

}  // namespace quorate
