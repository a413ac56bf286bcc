// One connection to PostgreSQL, which sends several statements at once (pipeline mode) and reads
// their results row by row. Used by one thread at a time.
//
// Behind a pooler, it has a session of the server only while a transaction is open, or until the
// next sync(). So it prepares nothing, makes its settings in each transaction, and cleans up before
// that sync().
#pragma once

#include <libpq-fe.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/data/value.hpp"
#include "base/util/error.hpp"
#include "engines/postgres/postgres_service.hpp"

namespace quorate {

class PostgresConnection {
 public:
  enum class Use {
    write,
    // On the server that accepts writes, so that what was committed is seen.
    read,
    // On any server, preferably a standby.
    read_anywhere,
  };
  // Returns why a statement must stop, or nullopt if it may go on. Called every few milliseconds.
  using Stop = std::function<std::optional<Error>()>;

  // `uri` may name several hosts. Blocks for a few seconds if they do not answer. Errors:
  // node_unavailable, malformed_request.
  static Result<std::unique_ptr<PostgresConnection>> open(const std::string& uri, Use use);

  // Asks each host of the URI whether it has become the leader. From then on, a former one counts
  // as lost. Blocks for a few seconds if one does not answer.
  static void look_for_leaders(const std::string& uri);

  // Sends a client's statement with placeholders $1, $2 and so on. It is never prepared: after an
  // ALTER TABLE, a prepared one would go on to convert values for the former types, without a word.
  // Errors: node_unavailable, sql_error (text that PostgreSQL cannot store).
  Result<void> send(const std::string& sql, const std::vector<const Value*>& values);
  // The same for a statement of the engine itself, which is prepared when it is first sent.
  Result<void> send_own(const std::string& sql, const std::vector<const Value*>& values = {});
  // Sends a statement without results, such as BEGIN.
  Result<void> send_command(const std::string& sql, const std::vector<const Value*>& values = {});
  // Sends this BEGIN.
  Result<void> send_begin(const std::string& sql);
  Result<void> send_rollback();
  // Sends what makes the session ready for the next client after a COMMIT.
  Result<void> send_reset();
  // If a statement fails, all that were sent after it fail too, up to here.
  Result<void> sync();

  // Returns the next row of the first statement that has not been read to its end, or null at its
  // end. The row is valid until the next call. After an error, the statement has been read.
  Result<const PGresult*> next_row(const Stop& stop = {});
  // What the statement has returned last. It has the columns and, after the end, what was done.
  const PGresult* last() const { return last_.get(); }
  using OnRow = std::function<void(const PGresult*)>;
  // Reads the results up to the next sync(). Error: the first failure since the last one.
  Result<void> read_rest(const Stop& stop = {}, const OnRow& on_row = {});
  // Ends what was sent up to the next sync(), and forgets the failure before it.
  Result<void> finish(const Stop& stop = {});

  // Sends the statement and waits until it and all before it have ended. Calls `on_row` with each
  // row. Errors: the first one.
  Result<void> run(const std::string& sql, const std::vector<const Value*>& values = {},
                   const Stop& stop = {}, const OnRow& on_row = {});
  // How many rows the last statement has changed.
  std::int64_t rows_changed() const;
  std::string server_version() const;
  // Whether what is read here includes everything up to the index. Asks the server if necessary.
  Result<bool> has_reached(std::uint64_t index);
  // The same beside a statement: sends the question, and reads the answer when its turn has come.
  Result<void> ask_position();
  Result<void> read_position();
  // How far the server was when it was last asked.
  std::uint64_t position() const { return position_; }
  bool is_standby() const;
  bool is_pooled() const { return is_pooled_; }
  // Of the server's process that serves this connection, or its open transaction.
  std::int64_t process_id() const { return process_id_; }
  // Whether no transaction is open.
  bool is_idle() const { return PQtransactionStatus(connection_.get()) == PQTRANS_IDLE; }
  // HOST:PORT of the server.
  std::string server_address() const;

  // Runs a COPY FROM STDIN. `next` returns the next lines; empty text at the end, and nullopt to
  // give up. Returns the number of rows. Nothing else may be in progress.
  Result<std::int64_t> copy(const std::string& command,
                            const std::function<std::optional<std::string>()>& next,
                            const Stop& stop);

  // Forgets the settings, locks and temporary tables that clients' code may have left in the
  // session. Does not wait for it; settle() does.
  void clean();
  // The same for the locks alone, which are all that a query leaves behind.
  void unlock();
  // Makes the connection ready for the next use.
  Result<void> settle();

  // Runs several statements that have no placeholders. Nothing else may be in progress.
  Result<void> run_script(const std::string& sql);

  // SQLSTATE of the last failure since finish(); empty if there was none.
  const std::string& failure() const { return failure_; }
  // Whether the server has sent a warning since the last call.
  bool take_warning() { return std::exchange(has_warned_, false); }
  // Whether the server has committed a transaction since the last call.
  bool take_commit() { return std::exchange(has_committed_, false); }
  // Also if another server has become the leader meanwhile, although this one still runs.
  bool is_lost() const {
    return PQstatus(connection_.get()) != CONNECTION_OK || is_lost_ || is_outdated();
  }
  // Whether it holds much more memory than it needs, because a row was large. Another one should
  // take its place.
  bool is_bloated() const { return is_bloated_; }
  // Asks the server to stop what runs here. That may be what was sent after it, too.
  void cancel() noexcept;
  // Gives up the connection, and lets the server go on with what runs. A Stop may call it.
  void abandon() { is_lost_ = true; }
  // These stop a statement once the time has passed, with node_unavailable.
  static Stop cancel_after(std::chrono::milliseconds time);
  Stop abandon_after(std::chrono::milliseconds time);

 private:
  struct Sent {
    // Nobody reads the results of a command.
    enum class Kind { statement, command, preamble, sync };
    Kind kind = Kind::statement;
    // What the command prepares; empty if it does something else.
    std::string prepared = {};
  };
  struct EndConnection {
    void operator()(PGconn* connection) const { PQfinish(connection); }
  };
  struct FreeResult {
    void operator()(PGresult* result) const { PQclear(result); }
  };

  PostgresConnection(PGconn* connection, PostgresService& service)
      : connection_(connection), service_(service) {}
  bool is_outdated() const { return latest_timeline_ && timeline_ < *latest_timeline_; }
  // `place` is that of the only host to try.
  static Result<std::unique_ptr<PostgresConnection>> connect(const std::string& uri, Use use,
                                                             std::optional<std::size_t> place);
  // Finds out what has answered. Fails if that is not fit for this use.
  Result<void> check_server(const std::string& uri, Use use);
  Result<void> probe_functions(const Stop& stop);
  Result<void> check_leader(const std::string& uri, const Stop& stop);
  void write_preamble();
  Result<void> send_preamble();
  Result<void> send_cleanup();
  Result<void> send_unlock();
  static void note_notice(void* connection, const PGresult* notice);
  Result<void> check_sent(int sent);
  // Returns the name under which the server knows the statement.
  Result<std::string> prepare(const std::string& sql);
  // Sends it as text if it has no name.
  Result<void> send_as(const std::string& name, const std::string& sql,
                       const std::vector<const Value*>& values);
  Result<void> wait(const Stop& stop);
  // Why the connection is of no use.
  Error lost() const;
  Result<void> send_lines(const std::function<std::optional<std::string>()>& next,
                          const Stop& stop);
  Error note_failure(const PGresult* result);

  std::unique_ptr<PGconn, EndConnection> connection_;
  PostgresService& service_;
  // The settings that clients' statements run with, as command-line options.
  std::string options_;
  bool is_pooled_ = false;
  // Behind a pooler, each transaction begins with this statement, which makes those settings.
  std::string preamble_;
  std::vector<Value> preamble_values_;
  // When the connection was opened.
  bool was_standby_ = false;
  std::int64_t process_id_ = 0;
  std::deque<Sent> sent_;
  std::unique_ptr<PGresult, FreeResult> last_;
  std::uint64_t position_ = 0;
  // Counts how often another server has become the leader.
  std::uint64_t timeline_ = 0;
  // Of all connections to this database. Null if the server may be a standby.
  std::shared_ptr<const std::atomic<std::uint64_t>> latest_timeline_;
  bool is_lost_ = false;
  bool is_bloated_ = false;
  bool has_warned_ = false;
  bool has_committed_ = false;
  // Whether the results of the first statement in sent_ are requested row by row.
  bool is_reading_ = false;
  std::string failure_;
  // The first failure since the last sync(), which is the reason for the others.
  std::optional<Error> cause_;
  // Why the running statement was cancelled.
  std::optional<Error> stopped_;

  // Names of prepared statements by their SQL.
  std::unordered_map<std::string, std::string> prepared_;
  std::uint64_t next_name_ = 0;
};

}  // namespace quorate
