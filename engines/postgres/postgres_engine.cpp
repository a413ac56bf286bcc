#include "engines/postgres/postgres_engine.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <random>
#include <thread>
#include <utility>

#include "core/data/write_lock_steps.hpp"
#include "core/runtime/task_end.hpp"
#include "engines/common/row_count.hpp"
#include "engines/postgres/postgres_error.hpp"
#include "engines/postgres/postgres_reader.hpp"
#include "engines/postgres/postgres_replication.hpp"
#include "engines/postgres/postgres_transaction.hpp"
#include "engines/postgres/postgres_values.hpp"

namespace quorate {
namespace {

// Between two questions whether a transaction waits for a lock.
constexpr std::chrono::seconds kLookPause{1};
// For each change to Quorate's own tables. It would wait for ever for a missing standby, and
// stays committed when that wait is cancelled.
constexpr std::chrono::seconds kSetUpPatience{3};

// Outcomes of transactions, and the marks of commits.
constexpr std::array<const char*, 3> kCreate{
    "CREATE TABLE IF NOT EXISTS _cluster_keys (key text PRIMARY KEY, expires timestamptz NOT NULL, "
    "outcome bytea NOT NULL)",
    "CREATE INDEX IF NOT EXISTS _cluster_keys_expires ON _cluster_keys (expires)",
    "CREATE TABLE IF NOT EXISTS _cluster_commits (session bigint, number bigint, "
    "written timestamptz NOT NULL DEFAULT now(), is_void boolean NOT NULL DEFAULT false, "
    "PRIMARY KEY (session, number))"};
const std::string kFindSchema =
    "SELECT quote_ident(n.nspname) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace "
    "WHERE c.oid = to_regclass('_cluster_commits')";
// Those of processes that have crashed.
const std::string kRemoveOldMarks =
    "DELETE FROM _cluster_commits WHERE written < now() - interval '1 day'";
// These follow a row for the leader.
const std::string kStandbyRows =
    " UNION ALL (SELECT " + kStandbyName +
    ", state, sync_state, (replay_lsn - '0/0'::pg_lsn)::bigint "
    "FROM pg_stat_replication WHERE replay_lsn IS NOT NULL ORDER BY 1)";

// A transaction with a key holds this lock until its end, so that others can see that it runs.
const std::string kAnnounce =
    "SELECT pg_advisory_xact_lock_shared(hashtext('_cluster_keys'), hashtext($1))";

// Whether nothing has to be seen before it can be committed: neither how many rows it has found,
// nor how much it returns.
bool needs_no_check(const Transaction& transaction) {
  if (transaction.key || transaction.mode || transaction.statements.empty()) return false;
  return std::ranges::all_of(transaction.statements, [](const Statement& statement) {
    if (!statement.rows.empty() || statement.expect_rows ||
        !check_upsert(statement, SqlDialect::postgres, 0))
      return false;
    const Result<PostgresText> text = read_postgres_text(statement.sql);
    return text && text->kind == PostgresKind::insertion && !text->returns;
  });
}

std::int64_t random_id() {
  std::random_device random;
  return static_cast<std::int64_t>((std::uint64_t{random()} << 32U) | random());
}

}  // namespace

Result<void> PostgresEngine::connect() {
  const bool is_ready = connection_ && !connection_->is_lost() &&
                        (is_holding_ || (!connection_->is_bloated() && connection_->settle()));
  if (is_ready) return {};
  connection_.reset();
  auto opened = PostgresConnection::open(uri_, PostgresConnection::Use::write);
  if (!opened) return fail(opened);
  connection_ = std::move(*opened);
  new_session_.clear();
  return read_position();
}

Result<void> PostgresEngine::open() {
  if (auto connected = connect(); !connected) return connected;
  server_version_ = connection_->server_version();
  session_ = random_id();
  if (connection_->is_pooled()) {
    Result<void> tried = connection_->send_begin("BEGIN");
    if (tried) tried = connection_->settle();
    if (!tried) {
      return fail(ErrorCode::node_unavailable,
                  "The pooler has refused a transaction, as it does in statement mode. " +
                      tried.error().message);
    }
  }
  if (auto created = create_tables(); !created) return created;
  const auto stop = PostgresConnection::cancel_after(kSetUpPatience);
  if (auto removed = connection_->run(kRemoveOldMarks, {}, stop); !removed) return removed;
  Result<ShardSurvey> survey = set_up_shards(*connection_, schema_);
  if (!survey) return fail(survey);
  if (survey->has_shards) service_.has_shards = true;
  warnings_ = std::move(survey->warnings);
  if (auto tested = test_index(); !tested) return tested;
  return read_position();
}

Result<void> PostgresEngine::create_tables() {
  const auto note = [this](const PGresult* row) { schema_ = PQgetvalue(row, 0, 0); };
  if (auto looked = connection_->run(kFindSchema, {}, {}, note); !looked) return looked;
  if (!schema_.empty()) return {};
  for (const char* const sql : kCreate) {
    const auto create = [&] {
      return connection_->run(sql, {}, PostgresConnection::cancel_after(kSetUpPatience));
    };
    // Several processes may start at once, and then one creation can fail because of another.
    if (create()) continue;
    if (auto created = create(); !created) return created;
  }
  return connection_->run(kFindSchema, {}, {}, note);
}

// Some databases have PostgreSQL's functions for its log, but store their data elsewhere.
Result<void> PostgresEngine::test_index() {
  if (service_.is_index_tested || !service_.has_log) return {};
  const Position before = position_;
  if (auto touched = touch_log(*connection_); !touched) return touched;
  if (auto known = read_position(); !known) return known;
  if (position_ == before) service_.has_log = false;
  service_.is_index_tested = true;
  return {};
}

Result<void> PostgresEngine::execute(const std::string& sql) {
  if (is_holding_) return fail(ErrorCode::internal, "A batch is held.");
  if (auto connected = connect(); !connected) return connected;
  return connection_->run_script(sql);
}

Result<BatchOutcome> PostgresEngine::prepare(const Batch& batch, const PrepareLimits& limits) {
  if (has_open_turn_) rollback();
  if (is_holding_) return fail(ErrorCode::internal, "prepare() needs that nothing is held.");
  if (auto connected = connect(); !connected) return fail(connected);
  is_holding_ = true;
  must_run_again_ = is_interactive_ = false;
  if (batch.size() == 1) note_mode(batch.front(), limits);
  if (limits.will_commit && !service_.has_shards && batch.size() == 1 &&
      needs_no_check(batch.front()))
    return run_and_commit(batch.front(), limits);
  BatchOutcome outcome;
  for (const Transaction& transaction : batch) {
    Result<TransactionResult> done =
        run(transaction, outcome.transactions.size(), limits, batch.size() == 1);
    if (!done && (connection_->is_lost() || must_run_again_)) {
      rollback();
      return fail(done);
    }
    outcome.transactions.push_back(std::move(done));
  }
  return outcome;
}

// Sequences and the clock cannot be made to repeat, so an opening has only new statements.
Result<BatchOutcome> PostgresEngine::prepare_step(const Transaction& step,
                                                  const PrepareLimits& limits) {
  const std::size_t earlier = first_number(step);
  if (!is_continuation(step)) {
    if (first_new(step) != 0)
      return fail(ErrorCode::not_supported, "A transaction cannot be run again.");
    rollback();
    if (auto connected = connect(); !connected) return fail(connected);
    is_holding_ = is_interactive_ = true;
  } else if (!has_open_turn_) {
    return fail(ErrorCode::internal, "No transaction is open.");
  }
  must_run_again_ = false;
  // The new statements have the limits of a transaction of their own.
  Transaction fresh = step;
  fresh.lock = {};
  const bool is_tried = is_only_tried(step);
  if (!is_tried) note_mode(step, limits);
  Result<TransactionResult> done = run(fresh, 0, limits, !is_tried);
  has_open_turn_ = is_tried;
  if (connection_->is_lost() || must_run_again_) {
    rollback();
    if (!done) return fail(done);
  }
  if (!done && !is_tried) rollback();
  if (!done && done.error().statement) *done.error().statement += earlier;
  if (done) done->statements.insert(done->statements.begin(), earlier, StatementResult{});
  BatchOutcome outcome;
  outcome.transactions.push_back(std::move(done));
  return outcome;
}

Result<void> PostgresEngine::begin() {
  if (std::exchange(is_begun_, true)) return {};
  ++commits_;
  return connection_->send_begin("BEGIN ISOLATION LEVEL SERIALIZABLE");
}

void PostgresEngine::note_mode(const Transaction& transaction, const PrepareLimits& limits) {
  mode_ = transaction.mode;
  commit_stop_ = mode_ ? limits.stop : nullptr;
}

PostgresConnection::Stop PostgresEngine::stop_at(std::size_t place, const PrepareLimits& limits,
                                                 Clock::time_point began) {
  return [this, place, &limits, began]() -> std::optional<Error> {
    const auto ran = std::chrono::duration_cast<std::chrono::microseconds>(Clock::now() - began);
    if (limits.stop) {
      if (auto error = limits.stop(place, ran)) return error;
    }
    if (ran > limits.statement_time) {
      return Error{.code = ErrorCode::statement_timeout,
                   .message = "The transaction ran longer than it may."};
    }
    if (!must_task_end() || !waits_for_lock()) return std::nullopt;
    return Error{.code = ErrorCode::overloaded,
                 .message = "Too many transactions wait for others."};
  };
}

bool PostgresEngine::waits_for_lock() {
  if (Clock::now() < next_look_) return false;
  next_look_ = Clock::now() + kLookPause;
  bool waits = false;
  const Value process = connection_->process_id();
  const auto other = PostgresConnection::open(uri_, PostgresConnection::Use::read);
  // Those that wait may have taken all sessions of a pooler.
  if (!other) return connection_->is_pooled();
  [[maybe_unused]] const Result<void> asked = (*other)->run(
      "SELECT FROM pg_locks WHERE pid = $1 AND NOT granted", {&process},
      (*other)->abandon_after(kLookPause), [&waits](const PGresult*) { waits = true; });
  return waits;
}

Result<TransactionResult> PostgresEngine::run(const Transaction& transaction, std::size_t place,
                                              const PrepareLimits& limits, bool is_alone) {
  const PostgresConnection::Stop stop = stop_at(place, limits, Clock::now());
  if (auto error = stop()) return fail(std::move(*error));
  if (auto begun = begin(); !begun) return fail(begun);
  if (transaction.key && service_.has_advisory_locks) {
    const Value key = transaction.key->key;
    if (auto sent = connection_->send_command(kAnnounce, {&key}); !sent) return fail(sent);
  }
  if (!is_alone) {
    if (auto sent = connection_->send_command("SAVEPOINT one"); !sent) return fail(sent);
  }
  PostgresTransaction running(*connection_, transaction, limits, stop);
  Result<TransactionResult> result = running.run();
  must_run_again_ = !result && is_serialization_failure(running.failure());
  if (connection_->is_lost() || must_run_again_) return result;
  if (!is_alone) {
    if (!result) {
      if (auto sent = connection_->send_command("ROLLBACK TO SAVEPOINT one"); !sent)
        return fail(sent);
    }
    if (auto ended = connection_->run("RELEASE SAVEPOINT one"); !ended) return fail(ended);
  } else if (!result) {
    is_begun_ = false;
    if (auto ended = connection_->settle(); !ended) return fail(ended);
  }
  return result;
}

void PostgresEngine::rollback() noexcept {
  const bool was_used = std::exchange(is_holding_, false);
  is_begun_ = is_committed_ = has_open_turn_ = false;
  note_mode({}, {});
  if (was_used && connection_ && connection_->settle()) connection_->clean();
}

Result<void> PostgresEngine::check_health() {
  if (auto connected = connect(); !connected) return connected;
  return connection_->run("SELECT 1");
}

Result<std::vector<DatabaseServer>> PostgresEngine::list_servers() {
  PostgresConnection::look_for_leaders(uri_);
  if (auto connected = connect(); !connected) return fail(connected);
  std::vector<DatabaseServer> servers;
  const auto add = [&](const PGresult* row) {
    const auto text = [row](int column) -> std::string { return PQgetvalue(row, 0, column); };
    const bool is_leader = servers.empty();
    const bool is_streaming = is_leader || text(1) == "streaming";
    const bool confirms = text(2) == "sync" || text(2) == "quorum";
    std::string detail = !is_streaming ? "PostgreSQL says: " + text(1) + '.'
                         : confirms    ? "It confirms commits."
                                       : "";
    servers.push_back({.name = is_leader ? connection_->server_address() : text(0),
                       .is_leader = is_leader,
                       .is_running = is_streaming,
                       .detail = std::move(detail),
                       .applied_index = number_at(row, 3)});
  };
  const std::string sql =
      "SELECT '', '', '', " + service_.index_sql() + (service_.has_log ? kStandbyRows : "");
  if (auto read = connection_->run(sql, {}, {}, add); !read) return fail(read);
  position_.index = servers.front().applied_index;
  *has_standbys_ = servers.size() > 1;
  return servers;
}

Result<std::unique_ptr<Reader>> PostgresEngine::open_reader() {
  return std::make_unique<PostgresReader>(uri_, has_standbys_);
}

Result<std::unique_ptr<Cursor>> PostgresEngine::open_cursor(Query query) {
  auto connection = PostgresReader(uri_, has_standbys_).connect(query.min_index);
  if (!connection) return fail(connection);
  if (auto seen = (*connection)->has_reached(UINT64_MAX); !seen) return fail(seen);
  auto cursor = std::make_unique<PostgresCursor>(*connection, std::move(query));
  cursor->send();
  if (auto begun = cursor->begin(); !begun) return fail(begun);
  if ((*connection)->is_standby()) return cursor;
  // The rows may be newer than that, and the connection is busy with them.
  const auto other = PostgresConnection::open(uri_, PostgresConnection::Use::read);
  if (!other) return fail(other);
  if (auto seen = (*other)->has_reached(UINT64_MAX); !seen) return fail(seen);
  cursor->set_index((*other)->position());
  return cursor;
}

Result<std::unique_ptr<StorageEngine>> open_postgres_engine(const EngineOptions& options) {
  auto engine = std::make_unique<PostgresEngine>(options.uri);
  if (auto opened = engine->open(); !opened) return fail(opened);
  return engine;
}

Result<std::vector<std::string>> find_postgres_warnings(const EngineOptions& options) {
  PostgresEngine engine(options.uri);
  if (auto opened = engine.open(); !opened) return fail(opened);
  return engine.warnings();
}

}  // namespace quorate
