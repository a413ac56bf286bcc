// PostgreSQL, which replicates itself. An engine is one session of it.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "core/storage/engine.hpp"
#include "engines/postgres/postgres_claims.hpp"
#include "engines/postgres/postgres_connection.hpp"
#include "engines/postgres/postgres_shards.hpp"

namespace quorate {

class PostgresEngine final : public StorageEngine {
 public:
  explicit PostgresEngine(std::string uri)
      : uri_(std::move(uri)), service_(PostgresService::at(uri_)) {}

  // Connects, and creates Quorate's own tables if they are missing.
  Result<void> open();
  // What open() has found that weakens the guarantees.
  const std::vector<std::string>& warnings() const { return warnings_; }

  std::string version() const override { return server_version_; }
  Result<void> execute(const std::string& sql) override;
  Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) override;
  Result<BatchOutcome> prepare_step(const Transaction& step, const PrepareLimits& limits) override;
  bool has_open_turn() const override { return has_open_turn_; }
  Result<void> commit(const std::vector<KeyedOutcome>& outcomes) override;
  void rollback() noexcept override;
  Result<std::optional<std::string>> find_outcome(const std::string& key) override;
  Position get_version() const override { return position_; }
  Result<void> check_health() override;
  Result<std::vector<DatabaseServer>> list_servers() override;
  Result<std::unique_ptr<Reader>> open_reader() override;
  Result<std::unique_ptr<Cursor>> open_cursor(Query query) override;

 private:
  using Clock = std::chrono::steady_clock;

  Result<void> connect();
  Result<void> create_tables();
  Result<void> test_index();
  Result<void> begin();
  // Notes what the commit of this transaction has to wait for, and for how long.
  void note_mode(const Transaction& transaction, const PrepareLimits& limits);
  // Returns why a commit that has a mode may wait no longer.
  std::optional<Error> must_stop_commit() const;
  PostgresConnection::Stop stop_at(std::size_t place, const PrepareLimits& limits,
                                   Clock::time_point began);
  // Asks the server, but only now and then; false in between.
  bool waits_for_lock();
  // For a transaction that needs no check before its commit.
  Result<BatchOutcome> run_and_commit(const Transaction& transaction, const PrepareLimits& limits);
  // Does all that precedes the COMMIT. After an error, nothing is committed anywhere.
  Result<CommitKind> begin_commit(const std::vector<KeyedOutcome>& outcomes,
                                  const PostgresConnection::Stop& stop);
  // `expects_no_shards`: the transaction fails if the database has some after all.
  Result<void> send_records(const std::vector<KeyedOutcome>& outcomes, bool expects_no_shards);
  Result<void> send_outcome(const KeyedOutcome& outcome);
  Result<void> send_mark(const std::string& sql);
  Result<void> send_commit();
  Result<void> end_commit(Result<void> done);
  void note(const PGresult* position);
  // `is_alone`: the batch has no other.
  Result<TransactionResult> run(const Transaction& transaction, std::size_t place,
                                const PrepareLimits& limits, bool is_alone);
  // Whether the last commit has happened, whose connection was lost.
  Result<bool> was_committed();
  Result<void> read_position();
  std::string position_sql() const;
  // The same SQL with the schema of Quorate's own tables. `sql` must be one of the constants.
  const std::string& own(const std::string& sql);

  const std::string uri_;
  PostgresService& service_;
  // As an SQL identifier.
  std::string schema_;
  std::unordered_map<const std::string*, std::string> own_sql_;
  std::unique_ptr<PostgresConnection> connection_;
  PostgresClaims claims_{uri_};
  std::string server_version_;
  std::vector<std::string> warnings_;
  bool is_holding_ = false;
  // What is held is a transaction that waits for its next step.
  bool has_open_turn_ = false;
  // What is held has come in steps, so it cannot be run again.
  bool is_interactive_ = false;
  // What is held has been committed already.
  bool is_committed_ = false;
  // PostgreSQL has an open transaction for what is held.
  bool is_begun_ = false;
  // As list_servers() last saw it. For readers, too.
  const std::shared_ptr<std::atomic<bool>> has_standbys_ =
      std::make_shared<std::atomic<bool>>(true);
  Clock::time_point next_look_;
  // Others have changed the same rows, so the batch has to be run again.
  bool must_run_again_ = false;
  // Of what is held. Both are empty if the database's own settings decide.
  std::optional<ConsistencyMode> mode_;
  decltype(PrepareLimits::stop) commit_stop_;
  Position position_;
  // Users and temporary schema of the session, as of now and when it was new.
  std::string session_state_;
  std::string new_session_;

  // Each commit writes a mark that tells whether it has happened, should the connection be lost:
  // this session's id, and the number of the transaction, which has it from the beginning.
  std::int64_t session_ = 0;
  std::int64_t commits_ = 0;
};

// Factory for the registry. options.uri is a connection URI of PostgreSQL.
Result<std::unique_ptr<StorageEngine>> open_postgres_engine(const EngineOptions& options);
// See PostgresEngine::warnings(). Opens a session of its own.
Result<std::vector<std::string>> find_postgres_warnings(const EngineOptions& options);

}  // namespace quorate
