// Implements POST /v1/ingest: turns an upload into a sequence of transactions, one for each chunk.
// While a transaction is being committed, the next chunk is read as far as it has arrived. No more
// than that is ever in memory, and the order is preserved.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/data/answers.hpp"
#include "server/access/authenticator.hpp"
#include "server/api/database_access.hpp"
#include "server/api/ingest/ingest_options.hpp"
#include "server/api/ingest/ingest_reader.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// The table that an upload creates. Empty if it creates none.
struct NewTable {
  std::string sql;
  std::vector<std::string> columns;
};

// Runs on the connection's strand. All reference arguments must outlive it.
class Ingest {
 public:
  // An empty key means that there is none. The first transaction creates the new table, if any.
  // Without a key, that table is dropped if the upload does not reach its end.
  Ingest(const DatabaseAccess& access, Authenticator& authenticator, const HttpRequest& request,
         IngestOptions options, std::string key, std::unique_ptr<IngestReader> reader,
         NewTable created);
  ~Ingest();
  Ingest(const Ingest&) = delete;
  Ingest& operator=(const Ingest&) = delete;

  // Commits the next chunk. Returns nullopt at the end of the upload. After an error, only use this
  // object to report it; the chunks committed before remain.
  boost::asio::awaitable<Result<std::optional<WriteReceipt>>> step();

  // Rows and transactions committed so far.
  std::uint64_t rows() const { return rows_; }
  std::uint64_t transactions() const { return transactions_; }
  // Returns the additional members of the last line of the response.
  std::string end_members() const;
  // Returns the additional members of an ingestion's problem response.
  std::string problem_members() const;

 private:
  boost::asio::awaitable<Result<std::optional<WriteReceipt>>> commit_next();
  Transaction take_undoing();
  bool look();
  boost::asio::awaitable<void> read();
  boost::asio::awaitable<Result<WriteReceipt>> decide(IngestChunk chunk);
  Transaction transaction_of(const IngestChunk& chunk) const;
  void name_failed_line(const IngestChunk& chunk, Error& error) const;
  void count_committed(const IngestChunk& chunk, const TransactionResult& result);

  const DatabaseAccess& access_;
  Authenticator& authenticator_;
  const HttpRequest& request_;
  const IngestOptions options_;
  const std::string key_;
  const std::unique_ptr<IngestReader> reader_;
  std::string create_table_;
  const std::vector<std::string> new_columns_;
  bool must_undo_ = false;
  // The next chunk, if it has been read.
  std::optional<IngestChunk> chunk_;
  // Why there is no next chunk.
  std::optional<Error> failure_;
  std::uint64_t rows_ = 0;
  std::uint64_t ignored_ = 0;
  std::uint64_t transactions_ = 0;
};

}  // namespace quorate
