// One attempt at a transaction in a database that replicates itself, and what its client may be
// told about the outcome.
//
// Thread-safe. Calls block.
#pragma once

#include <atomic>
#include <memory>
#include <optional>

#include "core/coordinator/database.hpp"
#include "core/coordinator/open_sessions.hpp"
#include "core/coordinator/session_pool.hpp"

namespace quorate {

class SharedAttempts {
 public:
  struct Pending {
    Transaction transaction;
    Deadline deadline;
    std::shared_ptr<const std::atomic<bool>> is_abandoned;
    Database::Callback<WriteReceipt> done;
    // Its key had no outcome, nor a running transaction, and it has not run since.
    bool is_key_free = false;
    // Why the standbys have not admitted it, if that was the end of the last attempt.
    std::optional<Error> refusal = {};
  };

  struct Attempt {
    Result<WriteReceipt> receipt;
    // Another attempt would not help, even if the error is one that a client may retry.
    bool is_final = false;
  };

  // Both must outlive it.
  SharedAttempts(const SharedOptions& options, SessionPool& pool)
      : options_(options), pool_(pool) {}

  Attempt try_once(StorageEngine& session, Pending& pending, bool looks_up_key);
  // For a transaction over several requests. Returns nullopt if the step has changed nothing, and
  // is to be tried again.
  std::optional<Result<WriteReceipt>> try_step(OpenSessions::Open& open, Pending& pending);
  Result<KeyState> state_of_key(StorageEngine& session, const std::string& key) const;

 private:
  Result<WriteReceipt> refuse_step(Pending& pending, Error refusal);
  Result<WriteReceipt> commit(StorageEngine& session, const Pending& pending,
                              TransactionResult result);
  // Returns nullopt if there is none. If that cannot be told now, it is an error that a retry may
  // overcome.
  std::optional<Result<WriteReceipt>> outcome_under_key(StorageEngine& session,
                                                        Pending& pending) const;
  // Completes the receipt of what the session has committed, once the mode allows.
  Result<WriteReceipt> acknowledge(const StorageEngine& session, WriteReceipt receipt,
                                   std::optional<ConsistencyMode> mode, Deadline deadline) const;
  Result<void> admit(const Transaction& transaction, Deadline since, Deadline latest) const;
  PrepareLimits limits_for(const Pending& pending) const;

  const SharedOptions& options_;
  SessionPool& pool_;
};

// The error of a transaction whose deadline has passed.
Error undecided_in_time();

}  // namespace quorate
