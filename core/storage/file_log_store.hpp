// The log on disk. Every LogWrite is one frame of LogSegments, and therefore one atomic step and
// one fdatasync. Frames never change: truncation is itself written to the log, and compaction
// removes whole segments. The first frame of a segment repeats everything that has to be remembered
// apart from entries.
#pragma once

#include <deque>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>

#include "core/consensus/log_store.hpp"
#include "core/storage/log_segments.hpp"

namespace quorate {

// The cluster and the node that a log belongs to. Empty until it belongs to a cluster.
struct LogIdentity {
  std::string cluster_id;
  NodeId node;
};
struct LogOwner {
  Instance instance = 0;
  LogIdentity identity;
};
// Where the log begins: it does not contain this entry, nor those before it.
struct LogBase {
  Position position;
  Membership membership;
};
// The contents of a frame, in the order in which they are applied.
struct LogFrame {
  std::optional<LogOwner> owner;
  std::optional<LogBase> base;
  std::optional<HardState> hard_state;
  std::optional<Index> truncate_from;
  std::vector<Entry> entries;
};

std::string encode(const LogFrame& frame);
// Errors: corrupt (not written by this version).
Result<LogFrame> decode_log_frame(LogOffset place, std::string_view content);

class FileLogStore final : public LogStore {
 public:
  // Opens or creates the directory, and checks every byte that it retains. Errors: disk_full,
  // io_error, corrupt.
  static Result<std::unique_ptr<FileLogStore>> open(const std::filesystem::path& directory,
                                                    LogSegments::Options options = {});

  // Returns true if the last durable write is damaged, so that entries or a vote that others rely
  // on are missing. Only the identity of such a log can still be used, and its participant must not
  // continue with it.
  bool has_lost_end() const { return segments_->has_lost_end(); }

  Result<StoredLog> load() override;
  Result<void> write(const LogWrite& change) override;
  Result<void> allocate(std::size_t bytes, std::size_t unapplied_bytes) override;
  Result<std::vector<Entry>> read(Index first, Index last, std::size_t max_bytes) override;
  Result<void> compact(Position base, const Membership& membership) override;
  Result<void> install(Position base, const Membership& membership) override;
  Result<LogCheck> check(std::uint64_t from) override;
  std::uint64_t bytes() override;

  // See LogSegments::guard().
  Result<const SegmentGuard*> guard() { return segments_->guard(); }

  const LogIdentity& identity() const { return owner_.identity; }
  // Errors: those of write().
  Result<void> set_identity(const LogIdentity& identity);

 private:
  FileLogStore() = default;
  Index last_index() const { return begin_ + frames_.size(); }
  bool holds(Position position) const;
  bool replaying() const { return segments_ == nullptr; }
  LogOffset first_needed() const { return frames_.empty() ? segments_->end() : frames_.front(); }

  Result<void> put_down(LogFrame frame);
  Result<void> apply(LogOffset place, LogFrame frame);
  void move_base(LogBase base);
  void truncate(Index from);
  Result<void> add(const Entry& entry, LogOffset place);

  std::unique_ptr<LogSegments> segments_;
  LogOwner owner_;
  HardState hard_state_;
  LogBase base_;
  bool base_is_stored_ = true;
  // The index before the first entry here, which is that of the base. It can be larger only while
  // the log is being opened: the first frames may follow entries whose segment is gone, and a later
  // frame then sets the new base.
  Index begin_ = 0;
  // The frame of each entry.
  std::deque<LogOffset> frames_;
  // The first entry of each run of equal terms.
  std::map<Index, Term> term_starts_;
  // The memberships set by entries.
  std::map<Index, Membership> changes_;

  // The latest entries, without a gap up to the last one, so that replicating and applying them
  // does not read the disk.
  static constexpr std::size_t kCacheBytes = 16UL * 1024 * 1024;
  std::deque<Entry> cache_;
  std::size_t cache_bytes_ = 0;
};

}  // namespace quorate
