// The connection to a draft, and the disk space that its write transaction may use.
//
// Threads: the engine's. Everything here may throw SQLite::Exception.
#pragma once

#include <SQLiteCpp/Statement.h>

#include <chrono>
#include <cstdint>
#include <optional>

#include "engines/sqlite/pages/draft/draft_vfs.hpp"
#include "engines/sqlite/write/transaction_runner.hpp"

namespace quorate {

class DraftSession {
 public:
  // Precondition: no batch is open in the draft, which must outlive the session, like the
  // other three.
  DraftSession(pages::Draft& draft, pages::PageCopy& copy, BatchHistory& history,
               DatabaseActivity& activity);

  SQLite::Database& database() { return connection_->database(); }
  TransactionRunner& runner() { return *runner_; }
  // See DraftVfs::failure().
  const std::optional<Error>& failure() const { return vfs_.failure(); }

  void begin();
  void commit() { commit_->run(); }
  // Returns false if that does not undo the open batch. The session must be closed then.
  bool roll_back() noexcept;

  // Returns where _cluster_meta is now; 0 in a plain database.
  PageNumber find_own_page();

  // See PrepareLimits::growth_bytes.
  void limit_growth(std::uint64_t bytes);
  // Error: disk_full, if the open batch writes more than it may.
  Result<void> check_written(const PrepareLimits& limits);
  // Does not overwrite the pages of deleted rows for a while, which takes as much space in the
  // write-ahead log as these rows. Returns false if that changes nothing.
  bool save_space();

 private:
  void overwrite_deleted(bool overwrites);
  void set_most_pages(std::int64_t pages);

  pages::Draft& draft_;
  BatchHistory& history_;
  pages::DraftVfs vfs_;
  // These are set by the constructor, which has to tell failures of the VFS from others.
  std::optional<Connection> connection_;
  std::optional<TransactionRunner> runner_;
  std::optional<RawStatement> begin_;
  std::optional<RawStatement> commit_;
  // The limit that was last set.
  std::int64_t most_pages_;
  std::optional<std::chrono::steady_clock::time_point> saves_space_until_;
};

}  // namespace quorate
