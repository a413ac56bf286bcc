// Asks a database that replicates itself how its servers are, and keeps the answer.
//
// Thread-safe. Only look() blocks.
#pragma once

#include <string>
#include <vector>

#include "core/coordinator/session_pool.hpp"

namespace quorate {

class ServerSurvey {
 public:
  // Both must outlive it.
  ServerSurvey(const SharedOptions& options, SessionPool& pool) : options_(options), pool_(pool) {}

  void look();
  // As of the last look.
  ClusterStatus status(ConsistencyMode mode) const;
  Result<void> check_ready() const;

 private:
  const SharedOptions& options_;
  SessionPool& pool_;
  // Held during a look.
  Mutex look_mutex_;
  mutable Mutex mutex_;
  std::vector<DatabaseServer> servers_ GUARDED_BY(mutex_);
  std::vector<std::string> missing_servers_ GUARDED_BY(mutex_);
  // Why the mode admits no write; empty if it does.
  std::string shortfall_ GUARDED_BY(mutex_);
  // When the look that is under way counts as unanswered.
  Deadline look_due_ GUARDED_BY(mutex_) = Deadline::max();
  Result<void> health_ GUARDED_BY(mutex_);
};

}  // namespace quorate
