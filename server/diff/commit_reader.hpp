// Turns the log entries of one database into its commits. The entries of SQL count their rows. Only
// for a mount or a volume is the database restored and replayed. Blocks, and throws ThrownError.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/wire/batch_codec.hpp"
#include "server/diff/watched_replay.hpp"

namespace quorate {

struct LoggedCommit {
  struct Span {
    // 0 if it is not known.
    Index first = 0;
    Index last = 0;
  };

  Index index = 0;
  std::int64_t time_us = 0;
  std::vector<std::string> writers = {};
  // Of its entries.
  std::uint64_t bytes = 0;
  // A file has replaced the database, so it has no effects to list.
  bool is_restore = false;
  diff::CommitEffects effects = {};
  // Whether it concerns what the job has chosen.
  bool is_chosen = true;
  // Set if it seems to be only a part of a SQLite transaction.
  std::optional<Span> transaction = {};
};

class CommitReader {
 public:
  // The job must outlive it.
  explicit CommitReader(const DiffJob& job) : job_(job) {}

  // Returns the commit that the entry completes.
  std::optional<LoggedCommit> take(const Entry& entry);
  // Must be called where entries are missing.
  void skip() { replay_.reset(); }

 private:
  struct OpenBatch {
    std::uint64_t bytes = 0;
    std::vector<PageNumber> pages = {};
    // In the format of release 0.2.
    std::string rows = {};
    bool needs_replay = false;
    pages::BatchSummary summary = {};
  };

  void read_part(const BatchRecord& part);
  std::optional<diff::CommitEffects> replay(const Entry& entry, const BatchRecord& part);
  std::optional<LoggedCommit> take_restore(const Entry& entry);

  const DiffJob& job_;
  OpenBatch batch_;
  std::optional<WatchedReplay> replay_;
  // After a replay has failed, the first entry for which another one may work.
  Index next_attempt_ = 0;
};

}  // namespace quorate
