// Cuts what a node's log has decided into files of bounded size for a backup. A file does not end
// with an unfinished part of a batch if it can help it. Otherwise, and where the digest of `main`
// is not known yet, it is open: a backup can neither end nor be continued there. A batch may thus
// span closed files; UnfinishedWrites knows where it begins. Blocks.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/storage/log_segments.hpp"
#include "server/backup/format/backup_catalog.hpp"
#include "server/backup/format/content_chain.hpp"

namespace quorate {

// Files of the log and parts of a snapshot have about this size at most.
inline constexpr std::size_t kBackupFileBytes = 16UL * 1024 * 1024;

class LogCutter {
 public:
  // What a node knows to be committed.
  struct Target {
    std::string log_directory;
    Index index = 0;
    // How far its `main` is, with which digest. Neither is certain unless the node is sound.
    Index applied = 0;
    Digest digest;
    bool is_sound = false;
    // The last file gets this time, or that of its latest entry if that is later.
    std::int64_t now_ms = 0;
  };
  using Write = std::function<Result<void>(const BackupLog&, std::vector<Entry>)>;

  // Continues a backup that ends here.
  void begin_at(Index end, const Digest& digest);
  // Passes the files up to the target to `write`. Errors: those of read_decided() and `write`.
  // After node_unavailable it can be called again; other errors need begin_at().
  Result<void> cut(const Target& target, const Write& write);

  // The last entry that was written, and the last one that can be restored.
  Index end() const { return end_; }
  Index closed_end() const { return closed_end_; }
  // Returns whether the content was replaced since the last call.
  bool take_replacement() { return content_.take_replacement(); }
  // Returns the entry since the last call at which the node had another digest; 0 if none.
  Index take_mismatch() { return std::exchange(mismatch_, 0); }

 private:
  // Entries that are read and not written yet.
  struct Pending {
    std::vector<Entry> entries;
    std::size_t bytes = 0;
    // So many of them end where a file can be closed.
    std::size_t whole = 0;
  };

  Result<void> write_file(Pending& pending, const Target& target, bool is_last, const Write& write);

  Index end_ = 0;
  Index closed_end_ = 0;
  // Where the entries after `end_` are in the node's log.
  LogOffset place_ = 0;
  ContentChain content_;
  // The latest time of an entry that was written.
  std::int64_t time_ms_ = 0;
  Index mismatch_ = 0;
  Index former_target_ = 0;
};

// Returns the leader's clock in an entry that changes a database or the catalog, else 0. Error:
// corrupt.
Result<std::int64_t> time_ms_of(const Entry& entry);

}  // namespace quorate
