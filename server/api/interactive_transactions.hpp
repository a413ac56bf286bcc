// Holds what a process remembers of interactive transactions between their requests. All databases
// share it, and so one limit of memory; its keys include the database's id. Thread-safe.
#pragma once

#include "core/cluster/cluster_config.hpp"
#include "server/api/active_transactions.hpp"
#include "server/api/kept_statements.hpp"

namespace quorate {

struct InteractiveTransactions {
  explicit InteractiveTransactions(const CoreLimits& limits)
      : statements(limits.result_memory_bytes / 4), active(limits.turn_silence) {}

  KeptStatements statements;
  ActiveTransactions active;
};

}  // namespace quorate
