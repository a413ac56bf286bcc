// Reads this node's content. Queries wait until a given index is applied, then run on pooled
// connections.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "base/util/stall_watch.hpp"
#include "core/replica/copy_before_restore.hpp"
#include "core/replica/kept_moments.hpp"
#include "core/replica/query_stream.hpp"
#include "core/replica/replica_verifier.hpp"
#include "core/replica/snapshot_streamer.hpp"
#include "core/services/node_accounts.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_runtime.hpp"
#include "core/storage/engine_files.hpp"
#include "core/storage/engine_reads.hpp"
#include "core/storage/snapshot_pipe.hpp"
#include "core/telemetry/query_times.hpp"
#include "core/writing/replica_progress.hpp"

namespace quorate {

class ReadService {
 public:
  template <typename T>
  using Done = std::move_only_function<void(Result<T>)>;

  ReadService(const NodeRuntime& node, const NodeAccounts& accounts, const NodeHealth& health,
              const StallWatch& stall_watch, EngineFiles& files, EngineReads& engine_reads,
              SnapshotSource* source, const ReplicaProgress& progress, ReplicaVerifier& verifier);

  // [any] Runs the query once `min_index` is applied here. Additional errors: stale_read,
  // overloaded, quarantined.
  void query(Query query, Index min_index, std::int64_t deadline_us, Done<QueryResponse> done);
  // [any] Runs the query on the calling thread, if `min_index` is applied and the query is certain
  // to be fast: see Reader::try_fast_query(). Otherwise returns nullopt.
  std::optional<Result<QueryResponse>> try_fast_query(const Query& query, Index min_index);
  // [any] Like query(), but the result is read in chunks.
  void open_stream(Query query, Index min_index, std::int64_t deadline_us,
                   Done<std::unique_ptr<QueryStream>> done);
  // [any] Copies the content into a new file, see EngineFiles::backup(). If the node goes
  // down, `done` may never be called.
  void backup(std::filesystem::path target, CopyKind kind, Done<Position> done);
  // [any]
  CopyBeforeRestore& copy_before_restore() { return copy_before_restore_; }
  // [any] See SnapshotStreamer::start().
  void stream_snapshot(const std::shared_ptr<SnapshotPipe>& pipe, bool yields);

  // [any] Calls `then` once the index is applied here. Error: stale_read.
  void when_applied(Index index, std::int64_t deadline_us, Done<void> then);
  // Resumes the reads whose index is applied by now.
  void wake();

  void expire(std::int64_t now_us, bool is_disk_full);
  // Closes the connections that no query uses, but for one.
  void close_spare_readers();
  // [any] See Query::moment.
  void end_moment(std::uint64_t moment);
  // [any] Ends all streams and moments. No more can be opened.
  void end_streams(const Error& why) {
    snapshot_streamer_.close(why);
    streams_.end_all(why);
    moments_.close();
  }
  // [any]
  std::size_t streams() const { return streams_.count(); }
  // [any]
  bool keeps_moments() const { return !moments_.is_empty(); }
  // Fails all waiting reads.
  void fail_all();

 private:
  struct IdleReader {
    std::unique_ptr<Reader> reader;
    std::thread::id last_used_by;
  };

  struct Waiter {
    std::int64_t deadline_us = 0;
    Done<void> then;
  };

  // Returns the index to wait for, so that a client finds what it was told was written.
  Index known_to_clients(Index min_index) const;
  template <typename T>
  void read_when_applied(Index min_index, std::int64_t deadline_us,
                         Result<T> (ReadService::*read)(Query&), Query query, Done<T> done);
  Result<QueryResponse> run_query(Query& query);
  Result<std::unique_ptr<QueryStream>> begin_stream(Query& query) {
    return streams_.open(std::move(query));
  }
  // Returns null if none is idle.
  std::unique_ptr<Reader> take_idle_reader(std::thread::id thread);
  Result<std::unique_ptr<Reader>> borrow_reader();
  Result<std::unique_ptr<Reader>> borrow_pinned(std::uint64_t moment);
  void give_back_reader(std::unique_ptr<Reader> reader);
  // Accepts null.
  void give_back_pinned(std::unique_ptr<Reader> reader);

  const NodeRuntime& node_;
  const NodeAccounts& accounts_;
  const NodeHealth& health_;
  const StallWatch& stall_watch_;
  EngineFiles& files_;
  EngineReads& engine_reads_;
  const ReplicaProgress& progress_;
  ReplicaVerifier& verifier_;
  CopyBeforeRestore copy_before_restore_{node_, files_, progress_};
  SnapshotStreamer snapshot_streamer_;
  QueryStreams streams_;
  KeptMoments moments_;
  QueryTimes query_times_;
  std::atomic<std::size_t> queries_waiting_ = 0;
  std::mutex waiters_mutex_;
  // Guarded by waiters_mutex_.
  std::multimap<Index, Waiter> waiters_;
  std::mutex readers_mutex_;
  // Guarded by readers_mutex_.
  std::vector<IdleReader> idle_readers_;
};

// The error for a read whose deadline has passed while it waited for an index.
Error stale_read(const NodeId& node, Index applied, Index wanted, bool is_disk_full);

}  // namespace quorate
