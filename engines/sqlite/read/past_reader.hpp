// Runs queries on tables as they were (Query::as_of), on a connection of its own, which it keeps
// for the next page of the same past.
//
// Threads: one at a time. May throw SQLite::Exception. Must not be used again after a failure.
#pragma once

#include <chrono>
#include <memory>

#include "engines/sqlite/history/past_tables.hpp"
#include "engines/sqlite/read/sqlite_reader.hpp"

namespace quorate {

class PastReader {
 public:
  PastReader(const std::shared_ptr<const DatabaseFile>& file, const AsOf& as_of);

  bool shows(const AsOf& as_of) const { return tables_.shows(as_of); }
  // Whether no further page is to be expected, or the database has been restored.
  bool is_obsolete() const;

  Result<QueryResult> query(Query query);

 private:
  Result<HistoryPage> read_until(std::uint64_t index, const HistoryQuery& query, Deadline deadline);
  // Begins a transaction, and follows the history up to what it sees.
  Result<void> catch_up(Deadline deadline);
  void commit();
  // Takes the place of the open transaction. Only an error in catching up is returned.
  Result<void> try_to_prepare(RequestLimits limits);

  std::shared_ptr<const DatabaseFile> file_;
  // DatabaseFile::generation before the connection was opened.
  std::uint64_t generation_;
  SqliteReader reader_;
  PastTables tables_;
  std::chrono::steady_clock::time_point last_used_;
  bool has_answered_ = false;
  // Preparing has failed, and would only do so again.
  bool has_given_up_ = false;
};

}  // namespace quorate
