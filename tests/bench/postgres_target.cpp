#include "tests/bench/postgres_target.hpp"

#include <fmt/format.h>
#include <libpq-fe.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <random>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "tests/bench/child_process.hpp"
#include "tests/bench/postgres_connection.hpp"
#include "tests/bench/work/delayed_links.hpp"
#include "tests/bench/workloads.hpp"

namespace quorate::bench {
namespace fs = std::filesystem;

namespace {

constexpr int kStandbys = 2;
constexpr const char* kInsert =
    "INSERT INTO account (id, owner, balance, version) VALUES ($1::bigint, $2::text, 100, "
    "1000000000000000)";
constexpr const char* kSelect =
    "SELECT id, owner, balance, version FROM account WHERE id = $1::bigint";

// Makes the command run as a user that PostgreSQL accepts, and still end with the benchmark.
std::vector<std::string> as_server_user(std::vector<std::string> command) {
  if (::geteuid() != 0) return command;
  const std::vector<std::string> other{"setpriv", "--reuid",        "nobody",      "--regid",
                                       "nogroup", "--clear-groups", "--pdeathsig", "KILL"};
  command.insert(command.begin(), other.begin(), other.end());
  return command;
}

void give_to_server_user(const fs::path& directory) {
  if (::geteuid() != 0) return;
  const passwd* const user = ::getpwnam("nobody");
  if (user == nullptr || ::chown(directory.c_str(), user->pw_uid, user->pw_gid) != 0) {
    throw std::runtime_error("cannot give a folder to the user nobody");
  }
}

class PostgresInserts : public Workload {
 public:
  PostgresInserts(std::size_t connections, IdSource& ids, std::size_t row_bytes)
      : ids_(ids), requests_(connections), text_(row_text(row_bytes)) {}
  std::unique_ptr<Connection> make_connection(const boost::asio::any_io_executor& executor,
                                              std::uint16_t port) override {
    return std::make_unique<PostgresConnection>(executor, port, std::vector<std::string>{kInsert});
  }
  std::string_view next(std::size_t connection) override {
    return requests_[connection] = fmt::format("0\t{}\t{}", ids_.next(), text_);
  }
  bool accept(std::size_t /*connection*/, const Response& response) override {
    return response.body == "1";
  }

 private:
  IdSource& ids_;
  std::vector<std::string> requests_;
  std::string text_;
};

class PostgresReads : public Workload {
 public:
  explicit PostgresReads(std::size_t connections) : requests_(connections) {}
  std::unique_ptr<Connection> make_connection(const boost::asio::any_io_executor& executor,
                                              std::uint16_t port) override {
    return std::make_unique<PostgresConnection>(executor, port, std::vector<std::string>{kSelect});
  }
  std::string_view next(std::size_t connection) override {
    return requests_[connection] =
               fmt::format("0\t{}", kSmallestNumber + random_() % kPreparedRows);
  }
  bool accept(std::size_t connection, const Response& response) override {
    return response.body.starts_with(requests_[connection].substr(2) + "Ada Lovelace");
  }

 private:
  std::vector<std::string> requests_;
  std::minstd_rand random_{1};
};

class PostgresTarget : public Target {
 public:
  PostgresTarget(fs::path binaries, const fs::path& directory, std::chrono::microseconds link_delay)
      : binaries_(std::move(binaries)), links_(link_delay) {
    version_ = run_to_end({binaries_ / "postgres", "--version"}, directory / "version.txt");
    start_primary(directory);
    for (int number = 1; number <= kStandbys; ++number)
      add_standby(directory, "s" + std::to_string(number));
    processes_.wait_for("both standbys may be waited for", [this] {
      return sql("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'") ==
             std::to_string(kStandbys);
    });
    sql(kCreatePostgresTable);
    sql(
        fmt::format("INSERT INTO account SELECT {} + n, 'Ada Lovelace', 100, {} FROM "
                    "generate_series(0, {}) AS n",
                    kSmallestNumber, kSmallestNumber, kPreparedRows - 1));
    sql("VACUUM ANALYZE account");
  }

  ~PostgresTarget() override { PostgresTarget::stop(); }
  PostgresTarget(const PostgresTarget&) = delete;

  std::string name() const override { return "PostgreSQL"; }
  std::string version() const override { return version_; }
  std::string durability() const override {
    return "flushed (WAL, synchronous_commit=on) by the primary and one of two standbys; reads ask "
           "the primary, which does not ask whether it still is";
  }
  std::vector<pid_t> nodes() const override { return processes_.pids(); }
  std::uint16_t port() const override { return port_; }
  std::unique_ptr<Workload> inserts(std::size_t connections, std::size_t row_bytes) override {
    return std::make_unique<PostgresInserts>(connections, ids_, row_bytes);
  }
  std::unique_ptr<Workload> reads(std::size_t connections, ReadKind /*kind*/) override {
    return std::make_unique<PostgresReads>(connections);
  }

  bool set_up(const DataSizes& sizes) override {
    for (const std::string& statement : set_up_sql(Dialect::postgres, sizes)) sql(statement);
    sql("VACUUM ANALYZE");
    sql("CHECKPOINT");
    return true;
  }
  std::unique_ptr<Workload> client(const ClientPlan& client) override {
    return postgres_client(client);
  }
  std::string first_value(const std::string& query) override { return sql(query); }

  // Stops the standbys first, because the primary waits for connected standbys before it exits.
  // SIGINT requests a fast shutdown.
  bool stop() override {
    bool good = true;
    for (std::size_t left = processes_.count(); left > 0; --left) {
      good = processes_.at(left - 1).stop(SIGINT) && good;
    }
    return good;
  }

 private:
  static constexpr const char* kCreatePostgresTable =
      "CREATE TABLE account (id bigint PRIMARY KEY, owner text NOT NULL, balance bigint NOT NULL, "
      "version bigint NOT NULL)";

  void start_primary(const fs::path& directory) {
    const fs::path data = make_directory(directory, "primary");
    run_to_end(as_server_user({binaries_ / "initdb", "--pgdata", data, "--username", "postgres",
                               "--auth", "trust", "--encoding", "UTF8", "--no-locale"}),
               directory / "initdb.txt");
    port_ = free_port();
    start(data, port_, {"synchronous_standby_names=ANY 1 (s1, s2)"}, directory / "primary.txt");
    processes_.wait_for("the primary answers", [this] { return sql("SELECT 1") == "1"; });
  }

  void add_standby(const fs::path& directory, const std::string& name) {
    const fs::path data = make_directory(directory, name);
    const std::string primary = fmt::format(
        "host=127.0.0.1 port={} user=postgres application_name={}", links_.to(port_), name);
    run_to_end(
        as_server_user({binaries_ / "pg_basebackup", "--pgdata", data, "--dbname", primary,
                        "--wal-method", "stream", "--checkpoint", "fast", "--write-recovery-conf"}),
        directory / (name + "-basebackup.txt"));
    start(data, free_port(), {"primary_conninfo=" + primary}, directory / (name + ".txt"));
  }

  static fs::path make_directory(const fs::path& directory, const std::string& name) {
    fs::path data = directory / name;
    fs::create_directory(data);
    give_to_server_user(data);
    fs::permissions(data, fs::perms::owner_all);
    return data;
  }

  // Sizes memory and log space as the manual recommends for a write-heavy server. Everything that
  // makes a commit durable keeps its default.
  void start(const fs::path& data, std::uint16_t port, std::vector<std::string> settings,
             const fs::path& output) {
    settings.insert(settings.end(), {"synchronous_commit=on", "listen_addresses=127.0.0.1",
                                     fmt::format("port={}", port),
                                     "unix_socket_directories=", "max_connections=1100",
                                     "shared_buffers=512MB", "max_wal_size=4GB"});
    std::vector<std::string> command{binaries_ / "postgres", "-D", data};
    for (const std::string& setting : settings) command.insert(command.end(), {"-c", setting});
    processes_.start(as_server_user(command), output);
  }

  // Returns the first value of the statement's result. Uses its own connection. Throws if the
  // statement fails.
  std::string sql(const std::string& statement) const {
    const std::string address =
        fmt::format("host=127.0.0.1 port={} user=postgres dbname=postgres sslmode=disable", port_);
    const std::unique_ptr<PGconn, decltype(&PQfinish)> connection(PQconnectdb(address.c_str()),
                                                                  &PQfinish);
    const std::unique_ptr<PGresult, decltype(&PQclear)> result(
        PQexec(connection.get(), statement.c_str()), &PQclear);
    const auto status = PQresultStatus(result.get());
    if (status == PGRES_COMMAND_OK) return {};
    if (status != PGRES_TUPLES_OK) throw std::runtime_error(PQerrorMessage(connection.get()));
    return PQgetvalue(result.get(), 0, 0);
  }

  fs::path binaries_;
  DelayedLinks links_;
  std::string version_;
  std::uint16_t port_ = 0;
  ChildProcesses processes_;
  IdSource ids_;
};

}  // namespace

std::unique_ptr<Target> start_postgres(const fs::path& binaries, const fs::path& directory,
                                       std::chrono::microseconds link_delay) {
  return std::make_unique<PostgresTarget>(binaries, directory, link_delay);
}

}  // namespace quorate::bench
