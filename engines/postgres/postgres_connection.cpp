#include "engines/postgres/postgres_connection.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstring>
#include <utility>

#include "base/util/error_reason.hpp"
#include "engines/postgres/postgres_error.hpp"
#include "engines/postgres/postgres_values.hpp"

namespace quorate {
namespace {

// Or lastval() and currval() would return the id of another client's row.
constexpr const char* kForgetLastIds = "DISCARD SEQUENCES";

// How long a statement may run before it is asked whether it may go on.
constexpr int kSliceMs = 10;
// libpq keeps as much memory as the largest row has needed.
constexpr std::size_t kLargeRow = 16UL * 1024 * 1024;
// How long the server may take to stop a statement.
constexpr std::chrono::seconds kCancelTime{5};

}  // namespace

Result<void> PostgresConnection::check_sent(int sent) {
  if (sent == 1) return {};
  is_lost_ = true;
  return fail(lost_connection(connection_.get()));
}

Result<std::string> PostgresConnection::prepare(const std::string& sql) {
  const auto known = prepared_.find(sql);
  if (known != prepared_.end()) return known->second;
  std::string name = "q" + std::to_string(++next_name_);
  const int sent = PQsendPrepare(connection_.get(), name.c_str(), sql.c_str(), 0, nullptr);
  if (auto checked = check_sent(sent); !checked) return fail(checked);
  sent_.push_back({.kind = Sent::Kind::command, .prepared = sql});
  prepared_.emplace(sql, name);
  return name;
}

Result<void> PostgresConnection::send(const std::string& sql,
                                      const std::vector<const Value*>& values) {
  return send_as("", sql, values);
}

Result<void> PostgresConnection::send_own(const std::string& sql,
                                          const std::vector<const Value*>& values) {
  if (is_pooled_) {
    const Result<void> begun = sent_.empty() && is_idle() ? send_preamble() : Result<void>();
    return begun ? send(sql, values) : begun;
  }
  const Result<std::string> name = prepare(sql);
  return name ? send_as(*name, sql, values) : fail(name);
}

Result<void> PostgresConnection::send_as(const std::string& name, const std::string& sql,
                                         const std::vector<const Value*>& values) {
  // Numbers are sent as text; texts and bytes stay where they are.
  std::vector<std::string> numbers(values.size());
  std::vector<const char*> texts(values.size());
  std::vector<int> lengths(values.size());
  std::vector<int> formats(values.size());
  for (std::size_t i = 0; i < values.size(); ++i) {
    const Value& value = *values[i];
    if (const auto* blob = std::get_if<Blob>(&value)) {
      texts[i] = blob->bytes.data();
      lengths[i] = static_cast<int>(blob->bytes.size());
      formats[i] = 1;
    } else if (const auto* text = std::get_if<std::string>(&value)) {
      if (text->contains('\0'))
        return fail(ErrorCode::sql_error, "PostgreSQL stores no text with zero bytes.");
      texts[i] = text->c_str();
    } else if (!std::holds_alternative<Null>(value)) {
      numbers[i] = to_postgres_text(value);
      texts[i] = numbers[i].c_str();
    }
  }
  const auto count = static_cast<int>(values.size());
  const int sent = !name.empty()
                       ? PQsendQueryPrepared(connection_.get(), name.c_str(), count, texts.data(),
                                             lengths.data(), formats.data(), 0)
                       : PQsendQueryParams(connection_.get(), sql.c_str(), count, nullptr,
                                           texts.data(), lengths.data(), formats.data(), 0);
  if (auto checked = check_sent(sent); !checked) return checked;
  sent_.push_back({});
  return {};
}

Result<void> PostgresConnection::send_command(const std::string& sql,
                                              const std::vector<const Value*>& values) {
  // Not prepared: a client's function could replace it.
  if (auto sent = send(sql, values); !sent) return sent;
  sent_.back().kind = Sent::Kind::command;
  return {};
}

Result<void> PostgresConnection::send_preamble() {
  if (preamble_.empty()) return {};
  std::vector<const Value*> values;
  for (const Value& value : preamble_values_) values.push_back(&value);
  if (auto sent = send(preamble_, values); !sent) return sent;
  sent_.back().kind = Sent::Kind::preamble;
  return {};
}

Result<void> PostgresConnection::send_begin(const std::string& sql) {
  if (auto sent = send_command(sql); !sent || !is_pooled_) return sent;
  if (auto sent = send_preamble(); !sent) return sent;
  // The process id is needed while a later statement waits for a lock.
  return check_sent(PQsendFlushRequest(connection_.get()));
}

Result<void> PostgresConnection::send_rollback() {
  if (auto sent = send_command("ROLLBACK"); !sent) return sent;
  if (auto sent = send_command(kForgetLastIds); !sent || !is_pooled_) return sent;
  return send_unlock();
}

Result<void> PostgresConnection::send_reset() {
  if (auto sent = send_command(kForgetLastIds); !sent) return sent;
  if (!is_pooled_) return send_command("RESET ALL");
  if (auto sent = send_cleanup(); !sent) return sent;
  // The pooler has set it for this client, and would take the reset for the client's wish.
  return send_command("SET client_encoding = 'UTF8'");
}

Result<void> PostgresConnection::send_cleanup() {
  for (const char* const command :
       {"RESET SESSION AUTHORIZATION", "RESET ROLE", "RESET ALL", "DISCARD TEMP"}) {
    if (auto sent = send_command(command); !sent) return sent;
  }
  return {};
}

Result<void> PostgresConnection::send_unlock() {
  if (!service_.has_advisory_locks) return {};
  return send_command("SELECT pg_advisory_unlock_all()");
}

Result<void> PostgresConnection::sync() {
  if (auto checked = check_sent(PQpipelineSync(connection_.get())); !checked) return checked;
  sent_.push_back({.kind = Sent::Kind::sync});
  return {};
}

void PostgresConnection::cancel() noexcept {
  PGcancel* const request = PQgetCancel(connection_.get());
  if (request == nullptr) return;
  std::array<char, 256> ignored{};
  PQcancel(request, ignored.data(), ignored.size());
  PQfreeCancel(request);
}

PostgresConnection::Stop PostgresConnection::cancel_after(std::chrono::milliseconds time) {
  return [latest = std::chrono::steady_clock::now() + time]() -> std::optional<Error> {
    if (std::chrono::steady_clock::now() < latest) return std::nullopt;
    return Error{.code = ErrorCode::node_unavailable, .message = "PostgreSQL does not respond."};
  };
}

PostgresConnection::Stop PostgresConnection::abandon_after(std::chrono::milliseconds time) {
  return [this, stop = cancel_after(time)] {
    std::optional<Error> why = stop();
    if (why) abandon();
    return why;
  };
}

// Waits until the next result can be taken without blocking.
Result<void> PostgresConnection::wait(const Stop& stop) {
  PGconn* const connection = connection_.get();
  std::chrono::steady_clock::time_point latest = std::chrono::steady_clock::time_point::max();
  while (PQisBusy(connection) != 0) {
    const int unsent = PQflush(connection);
    pollfd socket{.fd = PQsocket(connection),
                  .events = static_cast<short>(unsent == 1 ? POLLIN | POLLOUT : POLLIN),
                  .revents = 0};
    ::poll(&socket, 1, kSliceMs);
    const bool is_cut = unsent < 0 || (socket.revents != 0 && PQconsumeInput(connection) == 0);
    if (is_cut || is_outdated() || std::chrono::steady_clock::now() > latest) {
      is_lost_ = true;
      return fail(stopped_ ? *stopped_ : lost());
    }
    if (!stop || stopped_) continue;
    stopped_ = stop();
    if (!stopped_) continue;
    if (is_lost_) return fail(*stopped_);
    cancel();
    latest = std::chrono::steady_clock::now() + kCancelTime;
  }
  return {};
}

Error PostgresConnection::note_failure(const PGresult* result) {
  const std::string_view state = state_of(result);
  Error error = error_of(result);
  if (stopped_ && state == "57014") error = *stopped_;
  // A client's function has removed what was prepared here, so the connection is of no use.
  if (state == "26000") is_lost_ = true;
  // The pooler has led the transaction to a server that is not the leader.
  if (state == "22P02" && !sent_.empty() && sent_.front().kind == Sent::Kind::preamble)
    is_lost_ = true;
  if (!cause_) {
    cause_ = error;
    failure_ = state;
  }
  return error;
}

Result<const PGresult*> PostgresConnection::next_row(const Stop& stop) {
  PGconn* const connection = connection_.get();
  while (true) {
    if (is_lost()) return fail(lost());
    if (sent_.empty() || sent_.front().kind == Sent::Kind::sync)
      return fail(ErrorCode::internal, "Nothing was sent that has a result.");
    const bool is_statement = sent_.front().kind == Sent::Kind::statement;
    if (is_statement && !std::exchange(is_reading_, true)) PQsetSingleRowMode(connection);
    if (auto ready = wait(stop); !ready) return fail(ready);
    std::unique_ptr<PGresult, FreeResult> result(PQgetResult(connection));
    if (!result) {
      const Sent over = std::move(sent_.front());
      sent_.pop_front();
      is_reading_ = false;
      // The server has skipped it because of an earlier failure.
      if (cause_) prepared_.erase(over.prepared);
      if (over.kind != Sent::Kind::statement) continue;
      if (cause_) return fail(*cause_);
      return nullptr;
    }
    last_ = std::move(result);
    const ExecStatusType status = PQresultStatus(last_.get());
    if (status == PGRES_SINGLE_TUPLE) {
      is_bloated_ = is_bloated_ || PQresultMemorySize(last_.get()) > kLargeRow;
      return last_.get();
    }
    if (status == PGRES_TUPLES_OK && sent_.front().kind == Sent::Kind::preamble)
      process_id_ = static_cast<std::int64_t>(number_at(last_.get(), 0));
    if (status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE) note_failure(last_.get());
    // It would wait for data for ever.
    if (status == PGRES_COPY_IN || status == PGRES_COPY_OUT || status == PGRES_COPY_BOTH)
      is_lost_ = true;
    if (status == PGRES_COMMAND_OK && std::strcmp(PQcmdStatus(last_.get()), "COMMIT") == 0)
      has_committed_ = true;
    if (status == PGRES_EMPTY_QUERY && !cause_)
      cause_ = Error{.code = ErrorCode::sql_error,
                     .message = "There is no SQL statement.",
                     .reason = ErrorReason::no_statement};
  }
}

Result<void> PostgresConnection::read_rest(const Stop& stop, const OnRow& on_row) {
  while (!sent_.empty() && sent_.front().kind != Sent::Kind::sync) {
    const Result<const PGresult*> row = next_row(stop);
    if (!row && is_lost_) return fail(row);
    if (row && *row != nullptr && on_row) on_row(*row);
  }
  return cause_ ? fail(*cause_) : Result<void>();
}

Result<void> PostgresConnection::finish(const Stop& stop) {
  if (auto rest = read_rest(stop); !rest && is_lost_) return rest;
  if (auto ready = wait(stop); !ready) return ready;
  const std::unique_ptr<PGresult, FreeResult> result(PQgetResult(connection_.get()));
  if (!sent_.empty()) sent_.pop_front();
  cause_.reset();
  stopped_.reset();
  failure_.clear();
  // What a former leader has answered may be old.
  if (PQresultStatus(result.get()) == PGRES_PIPELINE_SYNC && !is_outdated()) return {};
  is_lost_ = true;
  return fail(lost());
}

Error PostgresConnection::lost() const {
  if (!is_outdated()) return lost_connection(connection_.get());
  return {.code = ErrorCode::node_unavailable,
          .message = "Another PostgreSQL server has become the leader."};
}

Result<void> PostgresConnection::run(const std::string& sql,
                                     const std::vector<const Value*>& values, const Stop& stop,
                                     const OnRow& on_row) {
  if (auto sent = send_own(sql, values); !sent) return sent;
  if (auto sent = sync(); !sent) return sent;
  const Result<void> done = read_rest(stop, on_row);
  if (is_lost_) return done;
  if (auto finished = finish(stop); !finished) return finished;
  return done;
}

std::int64_t PostgresConnection::rows_changed() const {
  const std::string_view text = PQcmdTuples(last_.get());
  std::int64_t rows = 0;
  std::from_chars(text.data(), text.data() + text.size(), rows);
  return rows;
}

std::string PostgresConnection::server_version() const {
  const char* const version = PQparameterStatus(connection_.get(), "server_version");
  return version == nullptr ? "" : version;
}

Result<bool> PostgresConnection::has_reached(std::uint64_t index) {
  if (position_ < std::max<std::uint64_t>(index, 1)) {
    Result<void> known = ask_position();
    if (known) known = sync();
    if (known) known = read_position();
    if (auto finished = finish(); !finished) return fail(finished);
    if (!known) return fail(known);
  }
  return position_ >= index;
}

Result<void> PostgresConnection::ask_position() {
  return send_own("SELECT " + service_.visible_index_sql());
}

Result<void> PostgresConnection::read_position() {
  Result<const PGresult*> row = next_row();
  for (; row && *row != nullptr; row = next_row()) position_ = number_at(*row, 0);
  return row ? Result<void>() : fail(row);
}

Result<std::int64_t> PostgresConnection::copy(
    const std::string& command, const std::function<std::optional<std::string>()>& next,
    const Stop& stop) {
  PGconn* const connection = connection_.get();
  Result<void> done = check_sent(PQexitPipelineMode(connection));
  if (done) done = check_sent(PQsendQuery(connection, command.c_str()));
  while (done) {
    if (done = wait(stop); !done) break;
    std::unique_ptr<PGresult, FreeResult> result(PQgetResult(connection));
    if (!result) break;
    const ExecStatusType status = PQresultStatus(result.get());
    if (status == PGRES_COPY_IN) done = send_lines(next, stop);
    if (status == PGRES_FATAL_ERROR) note_failure(result.get());
    last_ = std::move(result);
  }
  if (done) PQenterPipelineMode(connection);
  stopped_.reset();
  failure_.clear();
  const std::optional<Error> cause = std::exchange(cause_, std::nullopt);
  if (!done) return fail(done);
  if (cause) return fail(*cause);
  return rows_changed();
}

Result<void> PostgresConnection::send_lines(const std::function<std::optional<std::string>()>& next,
                                            const Stop& stop) {
  PGconn* const connection = connection_.get();
  std::optional<std::string> lines = next();
  for (; lines && !lines->empty(); lines = next()) {
    const int sent = PQputCopyData(connection, lines->data(), static_cast<int>(lines->size()));
    if (auto checked = check_sent(sent); !checked) return checked;
    while (PQflush(connection) == 1) {
      pollfd socket{.fd = PQsocket(connection), .events = POLLOUT, .revents = 0};
      ::poll(&socket, 1, kSliceMs);
      if (stop && !stopped_) stopped_ = stop();
      if (stopped_) break;
    }
    if (stopped_) break;
  }
  const bool is_whole = lines && !stopped_;
  return check_sent(PQputCopyEnd(connection, is_whole ? nullptr : "given up"));
}

// Behind a pooler, that was sent with the end of the transaction.
void PostgresConnection::clean() {
  if (!is_pooled_ && send_cleanup()) unlock();
}

void PostgresConnection::unlock() {
  if (!is_pooled_ && !send_unlock()) return;
  // A transaction that has failed would keep one of the pooler's sessions.
  [[maybe_unused]] const Result<void> done = is_pooled_ ? settle() : sync();
}

Result<void> PostgresConnection::settle() {
  // What was sent before a refusal has no sync() after it, and the server would not answer.
  if (!sent_.empty() && sent_.back().kind != Sent::Kind::sync) {
    if (auto synced = sync(); !synced) return synced;
  }
  while (!sent_.empty()) {
    if (auto finished = finish(); !finished) return finished;
  }
  if (is_idle()) return {};
  Result<void> done = send_rollback();
  if (done) done = sync();
  if (done) done = read_rest();
  if (is_lost_) return done;
  const Result<void> finished = finish();
  return done ? finished : done;
}

bool PostgresConnection::is_standby() const {
  if (is_pooled_) return was_standby_;
  const char* const state = PQparameterStatus(connection_.get(), "in_hot_standby");
  return state != nullptr && std::strcmp(state, "on") == 0;
}

std::string PostgresConnection::server_address() const {
  const std::string port = PQport(connection_.get());
  return PQhost(connection_.get()) + (port.empty() ? "" : ':' + port);
}

Result<void> PostgresConnection::run_script(const std::string& sql) {
  PGconn* const connection = connection_.get();
  PQexitPipelineMode(connection);
  const std::unique_ptr<PGresult, FreeResult> result(PQexec(connection, sql.c_str()));
  PQenterPipelineMode(connection);
  const ExecStatusType status = PQresultStatus(result.get());
  if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) return {};
  failure_ = state_of(result.get());
  return fail(error_of(result.get()));
}

}  // namespace quorate
