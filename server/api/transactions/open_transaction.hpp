// A transaction that a client sends in several requests. The client gets its state with each answer
// and sends it with the next request, to whichever process.
//
// It takes its turn at the leader's writer, and stays open there (core/data/write_lock_steps.hpp).
// If it has lost that turn, all its statements are run again, and it goes on only if each one
// answers as it did. So it does not matter who leads.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "server/api/database_access.hpp"
#include "server/api/interactive_transactions.hpp"
#include "server/api/transactions/savepoints.hpp"
#include "server/api/transactions/statement_log.hpp"
#include "server/api/write_lock_client.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

enum class TransactionKind : std::uint8_t {
  // Takes its turn with its first statement.
  immediate,
  // Reads one moment of a node's copy until its first write, and is immediate from then on.
  deferred,
  // Never gets that far.
  read_only,
  // Takes no turn. Each request runs all statements again.
  concurrent,
};

class OpenTransaction {
 public:
  // All must outlive it.
  OpenTransaction(const DatabaseAccess& access, InteractiveTransactions& transactions,
                  const HttpRequest& request, Deadline deadline)
      : access_(access),
        transactions_(transactions),
        request_(request),
        deadline_(deadline),
        log_(transactions.statements, access.id),
        lock_(access.database, access.limits, request.context) {}

  // Gives up its turn, forgets all statements, and becomes another transaction.
  // `id` is from KeyedRequest::transaction_id(): an earlier attempt may have had it too.
  void begin(TransactionKind kind = TransactionKind::immediate, std::optional<std::string> id = {});
  // Its requests will be retried on another process if this one ends.
  void expect_retries() { log_.carry_many(); }

  // Runs more statements, and returns their results. If one fails, all of them are undone, and the
  // transaction can go on. Errors, without Error::statement unless a new statement has failed:
  // version_conflict, if others have changed what the transaction has seen; idempotency_key_reused,
  // if an earlier request has committed it.
  boost::asio::awaitable<Result<WriteReceipt>> run(std::vector<Statement> more);
  // Like run(), but a failure is not kept. Nobody must learn of it.
  boost::asio::awaitable<Result<WriteReceipt>> attempt(std::vector<Statement> more);
  // Returns what the statement would answer now, and forgets it.
  boost::asio::awaitable<Result<WriteReceipt>> preview(Statement statement);
  // Commits it together with more statements. However often it is sent, it happens once.
  boost::asio::awaitable<Result<WriteReceipt>> commit(std::vector<Statement> more = {});

  // Makes sure that it is not committed, also if a commit was sent whose answer was lost. Error:
  // idempotency_key_reused, if it is committed.
  boost::asio::awaitable<Result<void>> roll_back();
  // Lets others write at once. It could still go on, like one that has lost its turn.
  void give_up_turn();

  // Savepoints are named by their depth, from 0. Errors: those of run().
  void add_savepoint() { savepoints_.add(); }
  boost::asio::awaitable<Result<void>> release(std::size_t depth);
  boost::asio::awaitable<Result<void>> roll_back_to(std::size_t depth);
  std::size_t savepoints() const { return savepoints_.count(); }

  std::size_t size() const { return log_.size(); }
  // Whether the last error was that an earlier request has rolled it back.
  bool is_rolled_back() const { return is_rolled_back_; }
  // Whether a query would run on a node's copy. A commit has nothing to do then.
  bool is_reading() const {
    return kind_ == TransactionKind::deferred || kind_ == TransactionKind::read_only;
  }

  // See Transaction::checks_references_at_end.
  bool checks_references_at_end = false;
  // See Transaction::keeps_orphans. It is no part of the state.
  bool keeps_orphans = false;

  void put(Encoder& out) const;
  // Error: malformed_request, if it began too long ago.
  Result<void> get(Decoder& in);

 private:
  enum class Purpose : std::uint8_t { run, attempt, commit };

  boost::asio::awaitable<Result<WriteReceipt>> go_on(std::vector<Statement> more, Purpose purpose);
  boost::asio::awaitable<Result<WriteReceipt>> read(Statement statement);
  boost::asio::awaitable<Result<WriteReceipt>> step(const std::vector<Statement>& more,
                                                    bool commits);
  void keep(std::vector<Statement> more, const Result<WriteReceipt>& receipt, Purpose purpose);
  Result<std::vector<Statement>> earlier_statements() const;
  boost::asio::awaitable<Error> explain(Error error);
  boost::asio::awaitable<Result<void>> send_savepoints();
  // Goes back to its first statements. Error: version_conflict, if they cannot be run again.
  Result<void> shorten(std::size_t size);
  void end_moment();
  // PostgreSQL has real transactions of all kinds instead.
  bool can_run_again() const { return access_.dialect == SqlDialect::sqlite; }
  WriteOptions options() const { return {.deadline = deadline_, .context = request_.context}; }
  std::string key() const;
  std::uint64_t turn() const;
  // Among the active transactions of all databases.
  std::uint64_t active_id() const { return turn() ^ access_.id; }

  const DatabaseAccess& access_;
  InteractiveTransactions& transactions_;
  const HttpRequest& request_;
  const Deadline deadline_;
  // Its commit may have been sent.
  bool may_be_committed_ = false;
  // An earlier attempt at this request may have begun it too, and even committed it.
  bool may_be_repeated_ = false;
  bool is_rolled_back_ = false;
  // A node may be keeping the moment of its reads.
  bool has_read_ = false;

  // --- the state ---
  StatementLog log_;
  Savepoints savepoints_;
  TransactionKind kind_ = TransactionKind::immediate;
  // When its first statement was sent; 0 before.
  std::int64_t began_ms_ = 0;
  // While it is open, its progress is that of the log.
  WriteLockClient lock_;
  // The moment at which all its reads were last known to hold.
  std::uint64_t read_index_ = 0;
};

}  // namespace quorate
