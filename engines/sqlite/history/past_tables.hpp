// Keeps a connection's view of some tables at an earlier index, while the database goes on: see
// Query::as_of. Each change is looked at once, so further pages of the same past are cheap.
//
// Threads: the connection's. Everything here may throw SQLite::Exception. After any failure but
// that of prepare_for_queries(), the connection must be closed.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <functional>
#include <list>

#include "core/history/history_query.hpp"
#include "engines/sqlite/history/past_table.hpp"

namespace quorate {

class PastTables {
 public:
  // Returns a page that reaches at least as far as the connection's read transaction.
  using ReadHistory = std::function<Result<HistoryPage>(const HistoryQuery&)>;

  // Prepares a connection for reading that has no transaction open. It must outlive this object.
  PastTables(SQLite::Database& database, AsOf as_of);

  bool shows(const AsOf& as_of) const {
    return as_of.index == as_of_.index && as_of.tables == as_of_.tables;
  }

  // Must be called in each read transaction, with the index that it sees, before the tables are
  // read. Errors: see AsOf; not_found, and those of `read`.
  Result<void> follow(std::uint64_t present, const ReadHistory& read);

  bool is_worth_preparing() const;
  // Makes further queries cheap, which may take long. Must come after follow(), in its transaction.
  // If it fails, that must be rolled back.
  void prepare_for_queries();

  // The connection's transaction has ended. A rollback returns to the last commit that was noted.
  void note_commit();
  void note_rollback();

 private:
  Result<void> open_tables();
  Result<void> check_reach(const HistoryPage& page) const;
  void take(const HistoryBlock& block);
  PastTable* find(std::string_view name);

  SQLite::Database& database_;
  const AsOf as_of_;
  std::list<PastTable> tables_;
  HistoryPlace next_;
  HistoryPlace committed_next_;
  // The last thing that has changed rows without recording them.
  std::optional<Error> obstacle_;
};

}  // namespace quorate
