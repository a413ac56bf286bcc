// How a SharedDatabase uses its sessions. Private to it.
#pragma once

#include <array>
#include <atomic>
#include <condition_variable>
#include <deque>
#include <list>
#include <mutex>
#include <vector>

#include "base/util/guaranteed_callback.hpp"
#include "core/coordinator/open_sessions.hpp"
#include "core/coordinator/shared_database.hpp"
#include "core/replica/query_stream.hpp"
#include "core/runtime/growing_pool.hpp"
#include "core/telemetry/query_times.hpp"

namespace quorate {

struct SharedDatabase::Impl {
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

  struct PendingRead {
    // Its deadline is that of the attempt.
    Query query;
    Deadline deadline;
    std::uint64_t min_index = 0;
    GuaranteedCallback<QueryResponse> done;
    // From then on, only `done` may change, and only for the one who sets `is_answered`.
    bool has_begun = false;
    std::atomic<bool> is_answered = false;

    // Only the first answer counts.
    void answer(Result<QueryResponse> response) {
      if (!is_answered.exchange(true)) done(std::move(response));
    }
  };
  using Reads = std::vector<std::shared_ptr<PendingRead>>;

  explicit Impl(Options given)
      : options(std::move(given)),
        readers({.name = "read", .threads = options.sessions, .most_replaced = options.sessions}),
        // Most of those that take this long wait for a lock, and begin again later.
        writers({.name = "write",
                 .threads = options.sessions,
                 .patience = std::chrono::milliseconds(250),
                 .most_replaced = options.sessions,
                 .ended_at_once = options.sessions}) {}

  // With the time since when nobody uses them.
  template <typename T>
  using Idle = std::deque<std::pair<std::unique_ptr<T>, Deadline>>;

  // --- sessions ---
  Result<std::unique_ptr<StorageEngine>> borrow_session();
  void give_back(std::unique_ptr<StorageEngine> session);
  Result<std::unique_ptr<Reader>> borrow_reader();
  void give_back(std::unique_ptr<Reader> reader);
  template <typename T>
  std::unique_ptr<T> take(Idle<T>& idle);
  template <typename T>
  void close_idle(Idle<T>& idle);
  void note(Position position);

  // --- writes ---
  void submit(Pending pending);
  void write_next();
  void run(Pending pending);
  // When its thread is needed for others, because it waits for a lock.
  void run_later(Pending pending);
  void retry_next();
  Attempt try_once(StorageEngine& session, Pending& pending, bool looks_up_key);
  Result<WriteReceipt> commit(StorageEngine& session, const Pending& pending,
                              TransactionResult result);
  // Returns nullopt if there is none. If that cannot be told now, it is an error that a retry may
  // overcome.
  std::optional<Result<WriteReceipt>> outcome_under_key(StorageEngine& session,
                                                        Pending& pending) const;
  Result<KeyState> state_of_key(StorageEngine& session, const std::string& key) const;
  static void doubt_if_open(const Pending& pending, Error& error);
  // Completes the receipt of what the session has committed, once the mode allows.
  Result<WriteReceipt> acknowledge(const StorageEngine& session, WriteReceipt receipt,
                                   std::optional<ConsistencyMode> mode, Deadline deadline) const;
  Result<void> admit(const Transaction& transaction, Deadline since, Deadline latest) const;
  void answer(Pending& pending, Result<WriteReceipt> receipt);
  PrepareLimits limits_for(const Pending& pending) const;
  void sweep();

  // --- transactions over several requests ---
  void run_step(Pending pending);
  std::optional<Result<WriteReceipt>> try_step(OpenSessions::Open& open, Pending& pending);
  Result<WriteReceipt> refuse_step(Pending& pending, Error refusal);

  // --- reads ---
  void submit(std::shared_ptr<PendingRead> read);
  void read_next();
  void read_alone(const std::shared_ptr<PendingRead>& read);
  // When its thread is needed for others, because it takes long.
  void read_later(const std::shared_ptr<PendingRead>& read);
  void read_next_long();
  // Sends all of them at once.
  void read_together(const Reads& reads);
  // Those that wait behind one that takes long are read again, by somebody else.
  void pass_on_late_reads(Deadline now);
  void end_expired_reads(Deadline now);
  bool may_share(const PendingRead& read) const;
  Result<QueryResponse> respond(const PendingRead& read, std::uint64_t seen,
                                Result<QueryResult> result);

  // --- servers ---
  // Asks the database now and then how its servers are.
  void watch();
  void look_at_servers();

  template <typename T>
  void refuse(const char* what, Callback<T> done) const {
    done(fail(ErrorCode::not_supported, "Quorate does not replicate this database, so it cannot " +
                                            std::string(what) + ". " + options.own_tools));
  }

  const Options options;
  std::atomic<std::uint64_t> index = 0;
  std::atomic<std::uint64_t> term = 0;
  std::atomic<std::uint64_t> decided = 0;
  std::array<std::atomic<std::uint64_t>, kErrorCodes> refused{};
  const std::shared_ptr<const Accounts> accounts = std::make_shared<const Accounts>();

  std::mutex sessions_mutex;
  // Guarded by sessions_mutex.
  Idle<StorageEngine> idle_sessions;
  Idle<Reader> idle_readers;

  OpenSessions open_sessions{options.limits, options.sessions};

  std::mutex queue_mutex;
  std::condition_variable all_answered;
  // Guarded by queue_mutex.
  std::deque<Pending> queue;
  // Those that have waited for locks. Only some of them try again at the same time, so that there
  // are threads for the others.
  std::deque<Pending> postponed;
  std::size_t retrying = 0;
  std::size_t outstanding = 0;
  bool is_stopping = false;

  // Under load, even the shortest ones take some milliseconds.
  QueryTimes read_times{5'000};
  std::mutex reads_mutex;
  // Guarded by reads_mutex.
  std::deque<std::shared_ptr<PendingRead>> waiting_reads;
  // Tasks that will take from them.
  std::size_t read_tasks = 0;
  // Those that have taken long already. Only some of them run at the same time, so that there are
  // threads for the others, but those run to their end.
  std::deque<std::shared_ptr<PendingRead>> long_reads;
  std::size_t long_readers = 0;
  // Those that are read together, and since when.
  std::list<std::pair<Deadline, Reads>> shared_reads;

  // For streams, which open connections of their own, and for looking at the servers.
  std::unique_ptr<StorageEngine> streaming;
  std::mutex look_mutex;
  mutable std::mutex servers_mutex;
  // Guarded by servers_mutex, as of the last look.
  std::vector<DatabaseServer> servers;
  std::vector<std::string> missing_servers;
  // Why the mode admits no write; empty if it does.
  std::string shortfall;
  // When the look that is under way counts as unanswered.
  Deadline look_due = Deadline::max();
  Result<void> health;
  std::unique_ptr<QueryStreams> streams;

  GrowingPool readers;
  GrowingPool writers;
};

}  // namespace quorate
