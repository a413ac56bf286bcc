// How a transaction of PostgreSQL ends, and how its outcome is found if the connection does, too.
#include <thread>
#include <utility>

#include "engines/postgres/postgres_engine.hpp"
#include "engines/postgres/postgres_error.hpp"
#include "engines/postgres/postgres_rewrites.hpp"
#include "engines/postgres/postgres_transaction.hpp"
#include "engines/postgres/postgres_values.hpp"

namespace quorate {
namespace {

// How long to look for the outcome of a commit whose connection was lost.
constexpr std::chrono::seconds kPatience{30};
constexpr std::chrono::milliseconds kRetryTime{200};
// How long a commit that is no client's waits for standbys.
constexpr std::chrono::seconds kOwnCommitPatience{1};
// Commits between two removals of rows that nobody needs any more.
constexpr std::int64_t kCommitsPerRemoval = 1'000;

const std::string kForget = "DELETE FROM _cluster_keys WHERE key = $1 AND expires <= now()";
const std::string kKeep =
    "INSERT INTO _cluster_keys (key, expires, outcome) "
    "VALUES ($1, now() + $2::bigint * interval '1 microsecond', $3)";
// Sees to it that the commit is on disk when it is acknowledged, whatever the settings are. $3 is
// what a mode needs, or NULL.
const std::string kDurably =
    "FROM set_config('synchronous_commit', CASE current_setting('synchronous_commit') "
    "WHEN 'remote_apply' THEN 'remote_apply' "
    "ELSE coalesce($3, nullif(current_setting('synchronous_commit'), 'off'), 'on') END, true)";
// If a table was rewritten, the NULL fails the transaction.
const std::string kMarkSession =
    "INSERT INTO _cluster_commits (session, number) SELECT CASE WHEN NOT " +
    std::string(kMetRewrittenTable) + " THEN $1::bigint END, ";
const std::string kMark = kMarkSession + "$2::bigint " + kDurably;
// Shards may be added at any time. The NULL then fails the transaction before any server commits.
const std::string kMarkUnlessSharded =
    kMarkSession + "CASE WHEN NOT " + std::string(kHasShards) + " THEN $2::bigint END " + kDurably;
// $2 is the key's claim.
const std::string kFind =
    "SELECT key = $1, outcome FROM _cluster_keys WHERE key IN ($1, $2) AND expires > now()";
// See kAnnounce.
const std::string kIsRunning =
    "SELECT FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2 "
    "AND database = (SELECT oid FROM pg_database WHERE datname = current_database()) "
    "AND classid = (hashtext('_cluster_keys')::bigint & 4294967295)::oid "
    "AND objid = (hashtext($1)::bigint & 4294967295)::oid";
const std::string kSettle =
    "INSERT INTO _cluster_commits (session, number, is_void) SELECT $1::bigint, $2::bigint, true " +
    kDurably +
    " ON CONFLICT (session, number) DO UPDATE SET written = excluded.written "
    "RETURNING is_void";
const std::string kRemoveExpired =
    "DELETE FROM _cluster_keys WHERE key IN (SELECT key FROM _cluster_keys WHERE expires < now() "
    "LIMIT 10000 FOR UPDATE SKIP LOCKED)";
// The void ones stay, for a transaction may still be on its way to the server.
const std::string kRemoveMarks =
    "DELETE FROM _cluster_commits WHERE session = $1 AND number <= $2 AND NOT is_void";

Value synchronous_commit_for(std::optional<ConsistencyMode> mode) {
  if (!mode) return Null{};
  return std::string(*mode == ConsistencyMode::dual_write ? "remote_apply" : "on");
}

bool is_null_in_mark(const Error& error, const std::string& column) {
  return error.constraint && error.constraint->kind == "not_null" &&
         error.constraint->table == "_cluster_commits" &&
         error.constraint->columns == std::vector{column};
}

Error piecemeal_failure(const Error& cause) {
  // The usual message for a conflict asks for a retry.
  const std::string why = cause.code == ErrorCode::overloaded
                              ? "A server was overloaded, or met a serialization conflict."
                              : cause.message;
  return {.code = ErrorCode::node_unavailable,
          .message =
              "The commit failed, but some shards may have committed their part. Check the "
              "rows before you repeat the write. " +
              why,
          .outcome = Outcome::unknown};
}

}  // namespace

// A client's transaction may have a search_path of its own.
const std::string& PostgresEngine::own(const std::string& sql) {
  std::string& known = own_sql_[&sql];
  if (!known.empty()) return known;
  constexpr std::string_view kPrefix = " _cluster_";
  known = sql;
  for (std::size_t at = 0; (at = known.find(kPrefix, at)) != std::string::npos;
       at += schema_.size() + kPrefix.size())
    known.insert(at + 1, schema_ + '.');
  return known;
}

// With one round trip instead of two.
Result<BatchOutcome> PostgresEngine::run_and_commit(const Transaction& transaction,
                                                    const PrepareLimits& limits) {
  const PostgresConnection::Stop stop = stop_at(0, limits, Clock::now());
  if (auto begun = begin(); !begun) {
    rollback();
    return fail(begun);
  }
  PostgresTransaction running(*connection_, transaction, limits, stop);
  const auto send_end = [this] {
    const Result<void> sent = send_records({}, true);
    return sent ? send_commit() : sent;
  };
  Result<TransactionResult> result =
      running.run({.send = send_end, .on_row = [this](auto* row) { note(row); }});
  must_run_again_ = !result && is_serialization_failure(running.failure());
  const bool is_lost = connection_->is_lost();
  const Result<void> done = end_commit(result ? Result<void>() : fail(result));
  if (!done && (is_lost || must_run_again_)) {
    rollback();
    return fail(done);
  }
  if (done && !result) {
    rollback();
    return fail(ErrorCode::node_unavailable,
                "The transaction was applied, and then the connection to PostgreSQL was lost.",
                Outcome::applied);
  }
  is_committed_ = done.has_value();
  BatchOutcome outcome;
  outcome.transactions.push_back(done ? std::move(result) : Result<TransactionResult>(fail(done)));
  return outcome;
}

Result<void> PostgresEngine::commit(const std::vector<KeyedOutcome>& outcomes) {
  if (!is_holding_) return fail(ErrorCode::internal, "Nothing is held.");
  if (std::exchange(is_committed_, false)) {
    is_holding_ = false;
    return {};
  }
  if (!is_begun_) {
    rollback();
    return outcomes.empty() ? Result<void>()
                            : fail(ErrorCode::internal, "What failed has no outcome to keep.");
  }
  if (auto late = must_stop_commit()) {
    rollback();
    return fail(std::move(*late));
  }
  // If its wait for the standbys were cancelled, readers would see a commit that can still be lost.
  const auto stop = [this] {
    std::optional<Error> late = must_stop_commit();
    if (late) connection_->abandon();
    return late;
  };
  const Result<CommitKind> kind = begin_commit(outcomes, stop);
  if (!kind) {
    rollback();
    return fail(kind);
  }
  if (*kind == CommitKind::refused) {
    rollback();
    if (auto connected = connect(); !connected) return connected;
    if (auto prepared = prepare_two_phases(*connection_, schema_); !prepared) return prepared;
    return fail(ErrorCode::overloaded, "The database has just got shards. Retry.");
  }
  Result<void> done = send_commit();
  if (done) done = connection_->sync();
  if (done) done = connection_->read_rest(stop, [this](auto* row) { note(row); });
  const Result<void> finished = connection_->finish(stop);
  done = end_commit(done ? finished : done);
  if (*kind == CommitKind::piecemeal) {
    // This server commits last, so its success speaks for all.
    if (done) claims_.release(schema_, outcomes);
    if (!done) done = fail(piecemeal_failure(done.error()));
  }
  if (!done) rollback();
  is_holding_ = false;
  note_mode({}, {});
  return done;
}

Result<CommitKind> PostgresEngine::begin_commit(const std::vector<KeyedOutcome>& outcomes,
                                                const PostgresConnection::Stop& stop) {
  // Saves a round trip. If it is wrong, the transaction has to run again.
  const bool expects_no_shards = !service_.has_shards && !is_interactive_;
  Result<CommitKind> kind =
      expects_no_shards ? CommitKind::atomic : enlist_shards(*connection_, schema_, stop);
  if (!kind || *kind == CommitKind::refused) return kind;
  if (*kind == CommitKind::atomic) {
    const Result<void> sent = send_records(outcomes, expects_no_shards);
    return sent ? kind : fail(sent);
  }
  // Reading the keys in this transaction would cause conflicts, which only the commit reports.
  Result<void> done = claims_.forget_expired(schema_, outcomes);
  for (const KeyedOutcome& outcome : outcomes) {
    if (done) done = send_outcome(outcome);
  }
  if (done) done = send_mark(kMark);
  // A claim blocks its key, so all that can fail harmlessly comes before it.
  if (done) done = connection_->run("SELECT", {}, stop);
  if (done) done = claims_.claim(schema_, outcomes);
  return done ? kind : fail(done);
}

std::optional<Error> PostgresEngine::must_stop_commit() const {
  return commit_stop_ ? commit_stop_(0, {}) : std::nullopt;
}

Result<void> PostgresEngine::send_records(const std::vector<KeyedOutcome>& outcomes,
                                          bool expects_no_shards) {
  for (const KeyedOutcome& outcome : outcomes) {
    const Value key = outcome.key;
    if (auto sent = connection_->send_own(own(kForget), {&key}); !sent) return sent;
    if (auto sent = send_outcome(outcome); !sent) return sent;
  }
  return send_mark(expects_no_shards ? kMarkUnlessSharded : kMark);
}

Result<void> PostgresEngine::send_outcome(const KeyedOutcome& outcome) {
  const Value key = outcome.key;
  const Value time = outcome.keep_us;
  const Value bytes = Blob{outcome.bytes};
  return connection_->send_own(own(kKeep), {&key, &time, &bytes});
}

Result<void> PostgresEngine::send_mark(const std::string& sql) {
  const Value session = session_;
  const Value number = commits_;
  const Value level = synchronous_commit_for(mode_);
  return connection_->send_own(own(sql), {&session, &number, &level});
}

// Ends the transaction, and makes the session ready for the next client.
Result<void> PostgresEngine::send_commit() {
  connection_->take_warning();
  if (auto sent = connection_->send_command("COMMIT"); !sent) return sent;
  if (auto sent = connection_->send_reset(); !sent) return sent;
  return connection_->send_own(position_sql());
}

// `done`: what has become of the statements that were sent with the commit.
Result<void> PostgresEngine::end_commit(Result<void> done) {
  is_begun_ = false;
  const bool has_committed = connection_->take_commit();
  // PostgreSQL only warns if it has stopped waiting for a standby, and the commit could still be
  // lost with this server.
  if (connection_->is_lost() || (has_committed && connection_->take_warning())) {
    const Result<bool> happened = was_committed();
    if (!happened) return fail(happened);
    if (!*happened) return fail(done ? Error{.code = ErrorCode::overloaded} : done.error());
  } else if (!done && is_null_in_mark(done.error(), "session")) {
    must_run_again_ = true;
    return fail(rewritten_table());
  } else if (!done && is_null_in_mark(done.error(), "number")) {
    service_.has_shards = true;
    must_run_again_ = true;
    return fail(ErrorCode::overloaded, "The database has just got shards. Retry.");
  } else if (!has_committed) {
    // COMMIT only rolls back if the transaction has failed before.
    return done ? fail(ErrorCode::sql_error,
                       "PostgreSQL did not commit the transaction, so it was undone.")
                : done;
  } else if (!done && !(connection_->settle() && read_position()) && mode_) {
    // Only what was sent after the COMMIT has failed, but a mode depends on the position.
    const Result<bool> happened = was_committed();
    if (!happened || !*happened)
      return fail(ErrorCode::node_unavailable, done.error().message, Outcome::unknown);
  }
  if (session_state_ != new_session_) connection_->clean();
  if (commits_ % kCommitsPerRemoval == 0 && connect()) {
    const Value session = session_;
    const Value number = commits_;
    [[maybe_unused]] Result<void> removed = connection_->run(
        own(kRemoveExpired), {}, PostgresConnection::cancel_after(kOwnCommitPatience));
    removed = connection_->run(own(kRemoveMarks), {&session, &number},
                               PostgresConnection::cancel_after(kOwnCommitPatience));
  }
  return {};
}

// A transaction that is still being committed has its mark already, so writing the same one waits
// for it. If there is none yet, the transaction can never be committed any more. Since this writes
// in any case, it is answered when the standbys have all that was committed before.
Result<bool> PostgresEngine::was_committed() {
  const Clock::time_point latest = Clock::now() + kPatience;
  const Value session = session_;
  const Value number = commits_;
  const Value level = synchronous_commit_for(mode_);
  const auto stop = [this, latest]() -> std::optional<Error> {
    if (Clock::now() < latest && !must_stop_commit()) return std::nullopt;
    return Error{.code = ErrorCode::node_unavailable, .message = "It is not known yet."};
  };
  while (!stop()) {
    std::optional<bool> is_void;
    const auto note = [&is_void](const PGresult* row) {
      is_void = std::get<std::int64_t>(value_of(row, 0, 0)) != 0;
    };
    if (connect()) {
      connection_->take_warning();
      const Result<void> written =
          connection_->run(own(kSettle), {&session, &number, &level}, stop, note);
      if (written && is_void && !connection_->take_warning() && read_position()) return !*is_void;
    }
    std::this_thread::sleep_for(kRetryTime);
  }
  if (must_stop_commit()) {
    connection_.reset();
    return fail(ErrorCode::node_unavailable,
                "The deadline passed before PostgreSQL and its standbys confirmed the commit.",
                Outcome::unknown);
  }
  return fail(
      ErrorCode::node_unavailable,
      "The connection to PostgreSQL was lost during the commit, and no server tells whether "
      "it happened.",
      Outcome::unknown);
}

Result<std::optional<std::string>> PostgresEngine::find_outcome(const std::string& key) {
  if (auto connected = connect(); !connected) return fail(connected);
  const Value name = key;
  const Value claim = PostgresClaims::name_of(key);
  std::optional<std::string> found;
  bool is_claimed = false;
  const auto note = [&found, &is_claimed](const PGresult* row) {
    if (number_at(row, 0) == 0)
      is_claimed = true;
    else
      found = std::get<Blob>(value_of(row, 0, 1)).bytes;
  };
  if (auto read = connection_->run(own(kFind), {&name, &claim}, {}, note); !read) return fail(read);
  if (!found && service_.has_advisory_locks) {
    bool is_running = false;
    const auto note_lock = [&is_running](const PGresult*) { is_running = true; };
    Result<void> read = connection_->run(kIsRunning, {&name}, {}, note_lock);
    if (is_running) return fail(ErrorCode::overloaded, "The transaction is still running.");
    // It may have ended between the two questions.
    if (read) read = connection_->run(own(kFind), {&name, &claim}, {}, note);
    if (!read) return fail(read);
  }
  if (!found && is_claimed) {
    return fail(
        ErrorCode::node_unavailable,
        "An earlier commit with this Idempotency-Key has not succeeded, but some shards may "
        "have committed their part. Check the rows before you use a new key.",
        Outcome::unknown);
  }
  if (!found) return found;
  // After a crash, the leader may show what no standby has yet, and whoever is told of the outcome
  // relies on it. This commit waits for them.
  const Value session = session_;
  const Value number = ++commits_;
  const Value level = Null{};
  connection_->take_warning();
  const auto stop = PostgresConnection::cancel_after(kOwnCommitPatience);
  if (auto marked = connection_->run(own(kMark), {&session, &number, &level}, stop); !marked)
    return fail(marked);
  if (connection_->take_warning())
    return fail(ErrorCode::node_unavailable, "No standby has confirmed the transaction yet.");
  if (auto known = read_position(); !known) return fail(known);
  return found;
}

// Also what clients' code has changed in the session, even by way of triggers and views.
std::string PostgresEngine::position_sql() const {
  return "SELECT " + service_.index_sql() + ", " + service_.timeline_sql() +
         ", ROW(session_user, current_user, pg_my_temp_schema()), " +
         (service_.has_advisory_locks ? "pg_advisory_unlock_all()" : "NULL");
}

Result<void> PostgresEngine::read_position() {
  return connection_->run(position_sql(), {}, {}, [this](auto* row) { note(row); });
}

void PostgresEngine::note(const PGresult* position) {
  if (PQnfields(position) != 4) return;
  position_ = {.index = number_at(position, 0), .term = number_at(position, 1)};
  session_state_ = PQgetvalue(position, 0, 2);
  if (new_session_.empty()) new_session_ = session_state_;
}

}  // namespace quorate
