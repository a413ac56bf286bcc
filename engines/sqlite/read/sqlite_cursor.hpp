// Reads the rows of a query in chunks, on a read connection of its own.
#pragma once

#include <filesystem>
#include <optional>

#include "core/storage/replicated_engine.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/read/sqlite_reader.hpp"
#include "engines/sqlite/statement/compiled_statement.hpp"

namespace quorate {

class SqliteCursor : public Cursor {
 public:
  // Opens the connection. Throws SQLite::Exception.
  SqliteCursor(std::shared_ptr<const DatabaseFile> file, Query query);
  ~SqliteCursor() override;

  // Determines the position that the cursor sees, and compiles the statement. Must be called once,
  // before anything else. Errors: those of EngineReads::open_cursor(). Throws
  // SQLite::Exception.
  Result<void> begin();

  const ResultHead& head() const override { return head_; }
  Result<ResultChunk> next(const ChunkLimits& limits) override;
  void interrupt() noexcept override { connection_.guard().cancel(); }

 private:
  Result<bool> step();
  Result<Row> read_row(MemoryShare& memory);

  const std::shared_ptr<const DatabaseFile> file_;
  // The statement's parameters point into it.
  const Query query_;
  Connection connection_;
  std::optional<CompiledStatement> statement_;
  ResultHead head_;
  // Number of rows returned so far.
  std::size_t rows_ = 0;
  // The statement is at a row that has not been returned yet.
  bool has_row_ = false;
};

}  // namespace quorate
