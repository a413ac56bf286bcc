// A transaction over several requests reaches the database in steps, each a Transaction with the
// same LockStep::id. It holds the write lock and stays open in between, so other writes wait.
//
//   StepKind      statements
//   opening       all earlier ones with their answers, which are checked, and then new ones
//   continuation  only new ones
//   release       none
//
// A step commits unless is_only_tried(). A continuation fails wherever the transaction is not open:
// see must_reopen().
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "protocol/sql/transaction.hpp"

namespace quorate {

// How long a transaction over several requests may last.
inline constexpr std::chrono::minutes kLongestTransaction{10};

// The progress of a transaction stands for its statements and their answers. It begins at zero.
Digest progress_after(const Digest& progress, const Repetition& answered);

inline bool releases_lock(const Transaction& step) {
  return step.lock.kind == StepKind::release;
}

// Returns the number of its first statement in results and errors. A continuation counts all
// earlier statements as number 0, with an empty result. Stored outcomes have these numbers too.
inline std::size_t first_number(const Transaction& step) {
  return is_continuation(step) ? 1 : 0;
}

// Whether it keeps the write lock, and may run, for as long as it takes. Like VACUUM, that needs
// the right to define tables.
inline bool holds_writer(const Transaction& step) {
  return step.is_load && (!step.rights || step.rights->everywhere(Access::write));
}

// Returns the index in `statements` of the first one that has no answer.
std::size_t first_new(const Transaction& step);

// Whether a statement itself has failed, and not what it needs to run.
bool is_answer(ErrorCode code);

// Return what the new statements have answered, up to the one that has failed. Nothing, if the
// error is no answer of theirs.
std::vector<Repetition> answers_of(const Transaction& step, const TransactionResult& result);
std::vector<Repetition> answers_of(const Transaction& step, const Error& error);

// The error of a transaction whose statements answer differently now.
Error serialization_conflict();

// The error of a continuation whose sender does not hold the write lock at `leader`.
Error lock_lost(std::string leader);
// The error of a continuation whose transaction has ended, or is at another progress, although
// nobody is known to have taken its lock.
Error transaction_not_open();
// Whether it is one of these two. The step has changed nothing, and its sender may send an opening.
bool must_reopen(const Error& error);

}  // namespace quorate
