// Decodes the log entries of Quorate 0.1, whose batches hold SQL for every node to run. Their first
// byte is 1 to 3. All functions fail with `corrupt`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/consensus/types.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate::door {

// Whether 0.1 has written the entry.
bool is_outdated(const Entry& entry);

// A transaction with everything that makes it come out equal on every node.
struct SeededTransaction {
  Transaction transaction;
  // The Unix time that its SQL sees, unless an earlier transaction saw a later one.
  std::int64_t clock_us = 0;
  // Seeds random() and randomblob().
  std::uint64_t seed = 0;
};

struct SqlBatch {
  ConsistencyMode mode = ConsistencyMode::quorum;
  // `_cluster_meta.digest` after this batch.
  Digest digest;
  std::vector<SeededTransaction> transactions;
};

// A chunk of a database file that a client restores, or the end of that file.
struct RestoreStep {
  std::uint64_t offset = 0;
  std::string bytes;
  bool is_end = false;
  // Only set at the end.
  Digest token;
  std::uint64_t total_bytes = 0;
  Digest digest;
};

Result<SqlBatch> decode_sql_batch(std::string_view payload);
Result<ConsistencyMode> decode_mode_change(std::string_view payload);
Result<RestoreStep> decode_restore_step(std::string_view payload);

}  // namespace quorate::door
