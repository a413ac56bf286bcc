// Describes a write on its way to the log.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <string>

#include "core/consensus/types.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

// A unit of work to commit: a transaction (EntryKind::batch), or another kind of entry with its
// payload.
struct Submission {
  EntryKind kind = EntryKind::batch;
  Transaction transaction = {};
  // Null for EntryKind::accounts that updates the spare copy.
  std::shared_ptr<const std::string> payload = {};
  // EntryKind::membership: the change that the payload is built from.
  SharedValue<MemberCall> change = {};
  // EntryKind::restore: the record that the payload is built from.
  SharedValue<RestoreRecord> restore = {};
  // See WriteCall::since.
  Index since = 0;
  // See WriteCall::sent_after_us.
  std::int64_t sent_after_us = std::numeric_limits<std::int64_t>::max();
  SequencePlace place = {};
  // Forwarded by another process, which retries it if necessary.
  bool is_forwarded = false;
  // The node that has forwarded it.
  NodeId via = {};
  // Not submitted by the node itself. `done` may then be called on any thread.
  bool is_of_client = false;
  // The term of a leader that died or hung while it had this submission; 0 if there was none.
  Term lost_in_term = 0;
  // Was sent to a leader that has not answered, so it may have been applied.
  bool in_doubt = false;
  // Counted against CoreLimits::queue_bytes.
  std::size_t bytes = 0;
  // Steady clock.
  std::int64_t deadline_us = 0;
  std::int64_t arrived_us = 0;
  // 0 for most submissions. A slow transaction queues behind them and runs alone; this is how long
  // it may take on its next run.
  std::int64_t next_run_limit_us = 0;
  // Its user may write nowhere.
  bool reads_only = false;
  // Its current run was stopped; it goes back to the queue.
  bool is_put_back = false;
  // It was in a batch that failed as a whole, and gets one of its own.
  bool runs_alone = false;
  // It cannot be split, so only its deadline limits it, and others wait. Set when it runs.
  bool is_patient = false;
  // No client waits for it, so it cuts no running transaction short.
  bool can_wait = false;
  // Called exactly once.
  std::move_only_function<void(Result<WriteReceipt>)> done = {};
  // Passed along when the submission is forwarded.
  RequestContext context = {};
  DatabaseId database = kMainDatabase;
};

// Estimates how many bytes a transaction takes in memory and in the log.
std::size_t size_of(const Transaction& transaction);

}  // namespace quorate
