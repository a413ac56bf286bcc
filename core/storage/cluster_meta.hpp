// What an engine stores about the cluster beside the data, and how log entries change it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/digest.hpp"
#include "core/cluster/membership.hpp"
#include "core/data/transaction_time.hpp"
#include "core/storage/engine.hpp"

namespace quorate {

// Says which cluster and node the content belongs to, and how far it has
// applied the log.
struct ClusterMeta {
  std::string cluster_id;
  std::string node_id;
  // "master" (the preferred leader) or "backup".
  std::string role;
  ConsistencyMode mode = ConsistencyMode::quorum;
  // The last log entry that the content includes.
  Position applied;
  // Chained over all changes up to `applied`.
  Digest digest;
  // The current time as the last transaction saw it.
  std::int64_t clock_us = 0;
  // The transaction time that has passed (core/data/transaction_time.hpp).
  std::int64_t elapsed_us = 0;
  // As of `applied`.
  Membership membership;
  // The users and tokens, as of `applied`. See encode(Accounts).
  std::string accounts = {};
  bool operator==(const ClusterMeta&) const = default;
};

// Advances transaction time for the next entry, whose leader has its clock at `leader_us`.
inline void pass_time(ClusterMeta& meta, std::int64_t leader_us,
                      std::int64_t most_us = kMaxClockStepUs) {
  const std::int64_t now_us = clock_after(meta.clock_us, leader_us);
  meta.elapsed_us += time_between(meta.clock_us, now_us, most_us);
  meta.clock_us = now_us;
}

// What an entry changes besides the position and the data.
struct MetaChange {
  // The clock of the leader that ran the transactions; 0 if no time passes.
  std::int64_t clock_us = 0;
  std::optional<ConsistencyMode> mode = {};
  std::optional<Membership> membership = {};
  // See encode(AccountsChange).
  std::optional<std::string> accounts = {};
  std::vector<KeyedOutcome> outcomes = {};
};

// Changes the clock, mode, membership and accounts as `change` says. Error: corrupt; the meta is
// then partly changed.
Result<void> advance_meta(ClusterMeta& meta, const MetaChange& change,
                          std::int64_t most_step_us = kMaxClockStepUs);

// Encodes the meta for an engine that stores it as one value. The bytes have no checksum.
std::string encode_meta(const ClusterMeta& meta);
// Error: corrupt.
Result<ClusterMeta> decode_meta(std::string_view bytes);

}  // namespace quorate
