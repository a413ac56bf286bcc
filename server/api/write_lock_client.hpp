// Sends one transaction to the database in steps (core/data/write_lock_steps.hpp), and tracks
// whether it holds the write lock. The first step is an opening, and so is the next one after a
// lost lock.
//
// Runs on the connection's strand, one step at a time. The destructor does not release the lock,
// because a transaction may continue in another request: see State.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "core/cluster/cluster_config.hpp"
#include "core/coordinator/database.hpp"

namespace quorate {

// Returns the clock and the seed for a statement that runs for the first time.
Repetition new_repetition();

// Leaves only the results of the `last` statements. Counts a failed statement from the first one
// after the `earlier` ones; an error about those names no statement.
Result<WriteReceipt> of_last(Result<WriteReceipt> receipt, std::size_t earlier, std::size_t last);

class WriteLockClient {
 public:
  // All that another request, on any process, needs to continue the transaction.
  struct State {
    // LockStep::id. 0 until the lock is requested, and after it is released.
    std::uint64_t id = 0;
    // Where the leader has the transaction open. nullopt if the next step is an opening.
    std::optional<Digest> progress = {};
    // How often the lock was lost, up to kMostLosses.
    std::uint8_t losses = 0;
  };
  static constexpr std::uint8_t kMostLosses = 10;

  // All must outlive it.
  WriteLockClient(Database& database, const CoreLimits& limits, const RequestContext& context)
      : database_(database), limits_(limits), context_(context) {}

  const State& state() const { return state_; }
  // Begins another transaction, or resumes one. Releases nothing.
  void reset(const State& state);
  bool is_requested() const { return state_.id != 0; }
  bool is_open() const { return is_requested() && state_.progress.has_value(); }

  // Makes the following steps take the lock. Without it, each is an ordinary transaction.
  void request(std::uint64_t id) { state_.id = id; }
  // Makes the next step a continuation, if the lock is requested.
  void continue_from(const Digest& progress);
  // Makes the next step an opening.
  void reopen() { state_.progress.reset(); }
  // Forgets the lock, which a commit has freed.
  void forget();
  // Rolls back and frees the lock, if it is requested. Does not wait for that.
  void release();
  // Like release(), but waits until all that the transaction may have read is decided.
  boost::asio::awaitable<void> roll_back(Deadline deadline);

  // Sends a step, and sets its Transaction::lock. An opening begins with `replayed` earlier
  // statements; results and Error::statement count only the new ones. The caller decides which
  // answers to keep, and calls continue_from(). If must_reopen(error), the next step is an opening.
  boost::asio::awaitable<Result<WriteReceipt>> send(Transaction step, Deadline deadline,
                                                    std::size_t replayed = 0);

  // --- for work that keeps no statements, and starts over if it loses the lock ---

  // Sends a step that does not commit, and continues from its answers if it succeeds. Requests the
  // lock if necessary. The step must have a statement.
  boost::asio::awaitable<Result<WriteReceipt>> try_step(Transaction step, Deadline deadline);
  // Sends the last step, which commits. Requests the lock if necessary.
  boost::asio::awaitable<Result<WriteReceipt>> commit(Transaction step, Deadline deadline);
  // Returns true if the work must start over after this error, under a new id. After too many
  // attempts, returns false and replaces the error with node_unavailable.
  bool start_over(Error& error);

 private:
  void request_if_necessary();
  void send_release(Database::Callback<WriteReceipt> done);

  Database& database_;
  const CoreLimits& limits_;
  const RequestContext& context_;
  State state_;
  int attempts_ = 1;
};

}  // namespace quorate
