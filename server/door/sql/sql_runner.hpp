// A connection on which a transaction from the log of Quorate 0.1 comes out as it did on its
// leader: with the same time, the same random numbers, and the same counts of changes. For one
// thread.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <filesystem>

#include "protocol/sql/transaction.hpp"

namespace quorate::door {

class SqlRunner {
 public:
  // Opens an existing database. Throws SQLite::Exception.
  explicit SqlRunner(const std::filesystem::path& file);
  SqlRunner(const SqlRunner&) = delete;
  SqlRunner& operator=(const SqlRunner&) = delete;

  SQLite::Database& database() { return database_; }

  // Runs the statements in the open database transaction, which the caller must roll back after an
  // error. Also fails if a statement affects other rows than its client required. May throw
  // SQLite::Exception.
  Result<TransactionResult> run(const Transaction& transaction, std::int64_t clock_us,
                                std::uint64_t seed);

  // The state of SQL functions within one transaction.
  struct Context {
    std::uint64_t random = 0;
    std::int64_t changes_before = 0;
  };

 private:
  Result<StatementResult> run_statement(const Statement& statement);

  Context context_;
  SQLite::Database database_;
};

}  // namespace quorate::door
