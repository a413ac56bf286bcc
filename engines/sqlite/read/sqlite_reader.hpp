// A read connection to a SQLite database.
#pragma once

#include <SQLiteCpp/Statement.h>

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>

#include "core/storage/replicated_engine.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/read/recent_terms.hpp"
#include "engines/sqlite/statement/statement_cache.hpp"

namespace quorate {

namespace pages {
class CheckedVfs;
struct CommittedCopy;
}  // namespace pages
class IdlePasts;

// The database file, as shared by the engine and its readers.
struct DatabaseFile {
  std::filesystem::path path;
  DatabasePolicy policy = kMainPolicy;
  RecentTerms terms;
  // Readers open the file through this.
  std::shared_ptr<pages::CheckedVfs> vfs;
  // Never null.
  std::shared_ptr<DatabaseActivity> activity;
  // Counts restores. After each one, `path` refers to another file.
  std::atomic<std::uint64_t> generation{0};
  // Identifies the file that the writer has open.
  std::atomic<std::uint64_t> inode{0};
  // The database and its state both have the entries up to here.
  std::atomic<std::uint64_t> stored_index{0};
  // Set to interrupt all readers.
  std::atomic<bool> closing{false};
  // Owned by the readers that have read the past, so it closes with them. Guarded by the mutex.
  mutable std::weak_ptr<IdlePasts> pasts;
  mutable std::mutex pasts_mutex;
  // Null unless the database has the format `pages`.
  std::atomic<std::shared_ptr<pages::CommittedCopy>> committed;

  // Call this once the writer has opened the file.
  void note_inode();
  // Call this after opening the file again. Throws SQLite::Exception if it is not the writer's.
  void check_inode() const;

  // Returns the limits for a query. The DatabaseFile and the query must outlive them.
  RequestLimits limits_of(const Query& query) const;
};

class HistoryReader;
class PageReader;

class SqliteReader : public ContentReader {
 public:
  // Throws SQLite::Exception.
  explicit SqliteReader(std::shared_ptr<const DatabaseFile> file);
  ~SqliteReader() override;

  Result<QueryResult> query(const Query& query) override;
  std::optional<Result<QueryResult>> try_fast_query(const Query& query) override;
  Result<SchemaDescription> describe_tables(const std::string& table, Deadline deadline) override;
  std::optional<SchemaDescription> try_cached_description(const std::string& table) override;
  Result<HistoryPage> read_history(const HistoryQuery& query) override;
  Result<QueryResult> read_pages(const Query& query) override;
  Result<QueryResult> read_volume(const Query& query) override;
  Result<Position> pin() override;
  void unpin() override;
  Result<ContentDigest> content_digest() override;

  // Valid until the database is restored.
  Connection& connection();

 private:
  // A connection and its statements.
  struct Session;

  void close_if_restored();
  Session& session();
  Result<QueryResult> run(Session& session, const Query& query);
  Result<QueryResult> run_in_past(const Query& query, const AsOf& as_of);
  Result<QueryResult> run_parts(const Query& query);
  Result<QueryResult> run_guarded(Session& session, const Query& query);
  std::optional<Result<QueryResult>> run_with_index(const Query& query);
  static Result<QueryResult> read_rows(Session& session, CompiledStatement& statement,
                                       const Query& query);

  std::shared_ptr<const DatabaseFile> file_;
  std::unique_ptr<Session> session_;
  // Uses Connection::Access::read_small. Opened when first needed.
  std::unique_ptr<Session> small_session_;
  // These three are opened when first needed.
  std::unique_ptr<PageReader> pages_;
  std::unique_ptr<HistoryReader> history_;
  std::shared_ptr<IdlePasts> pasts_;
  // DatabaseFile::generation of all that is open.
  std::uint64_t generation_ = 0;
  bool pinned_ = false;
};

}  // namespace quorate
