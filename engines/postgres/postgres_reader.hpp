// Reading from PostgreSQL.
#pragma once

#include <memory>
#include <string>

#include "core/storage/engine.hpp"
#include "engines/postgres/postgres_connection.hpp"

namespace quorate {

// A query whose rows are read while the server sends them.
class PostgresCursor final : public Cursor {
 public:
  PostgresCursor(std::shared_ptr<PostgresConnection> connection, Query query);

  // Sends the query. With `asks_position`, the caller reads the position after the last row. With
  // `is_part`, a transaction is open already.
  void send(bool asks_position = false, bool is_part = false);
  bool has_asked_position() const { return has_asked_position_; }
  // Waits for the first row. Errors: those of Reader::query().
  Result<void> begin();

  // The rows include everything up to this position, and nothing later.
  void set_index(std::uint64_t index) { head_.index = index; }

  const ResultHead& head() const override { return head_; }
  Result<ResultChunk> next(const ChunkLimits& limits) override;
  void interrupt() noexcept override { is_interrupted_ = true; }

 private:
  Result<void> try_to_send(bool is_part);
  PostgresConnection::Stop stop_at(Deadline deadline) const;

  const std::shared_ptr<PostgresConnection> connection_;
  const Query query_;
  ResultHead head_;
  Result<void> sent_;
  // Whether the server will answer at all.
  bool has_begun_ = false;
  bool has_asked_position_ = false;
  // The next row; null at the end.
  const PGresult* row_ = nullptr;
  std::size_t rows_ = 0;
  std::atomic<bool> is_interrupted_ = false;
};

class PostgresReader final : public Reader {
 public:
  // Without standbys, nobody needs to know the exact position of what was read.
  PostgresReader(std::string uri, std::shared_ptr<const std::atomic<bool>> has_standbys)
      : uri_(std::move(uri)),
        service_(PostgresService::at(uri_)),
        has_standbys_(std::move(has_standbys)) {}

  // Returns a connection to the leader or, if that is enough, to any server that has reached this
  // index.
  Result<std::shared_ptr<PostgresConnection>> connect(std::optional<std::uint64_t> min_index);

  Result<QueryResult> query(const Query& query) override;
  void query_all(std::span<const Query* const> queries, const OnResult& done) override;
  Result<SchemaDescription> describe_tables(const std::string& table, Deadline deadline) override;

 private:
  Result<SchemaDescription> describe_exactly(const std::string& table, Deadline deadline);
  Result<std::shared_ptr<PostgresConnection>> connect(
      std::shared_ptr<PostgresConnection>& connection, PostgresConnection::Use use);
  Result<QueryResult> run(const std::shared_ptr<PostgresConnection>& connection, const Query& query,
                          bool is_part = false) const;
  Result<QueryResult> run_parts(const std::shared_ptr<PostgresConnection>& connection,
                                const Query& query) const;
  // What the leader shows now may be newer than any position that is known already.
  bool must_ask_position(const PostgresConnection& connection) const {
    return *has_standbys_ && !connection.is_standby();
  }
  Result<QueryResult> read_all(PostgresConnection& connection, PostgresCursor& cursor,
                               const Query& query) const;

  const std::string uri_;
  const PostgresService& service_;
  const std::shared_ptr<const std::atomic<bool>> has_standbys_;
  std::shared_ptr<PostgresConnection> leader_;
  // To a standby, or to the leader if there is none.
  std::shared_ptr<PostgresConnection> copy_;
};

}  // namespace quorate
