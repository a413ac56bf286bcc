// Queries whose results are read in chunks. Between two chunks, a stream occupies no thread, only a
// cursor of the engine. Each chunk is one short task on the node's reader executor.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/cluster_config.hpp"
#include "core/runtime/executor.hpp"
#include "core/storage/engine.hpp"

namespace quorate {

// The client's handle to a stream. It may outlive the node, which ends the stream when it stops.
class QueryStream {
 public:
  struct State;
  explicit QueryStream(std::shared_ptr<State> state) : state_(std::move(state)) {}
  // Ends the stream. May be called from any thread; never blocks.
  ~QueryStream();
  QueryStream(const QueryStream&) = delete;
  QueryStream& operator=(const QueryStream&) = delete;

  const ResultHead& head() const;
  // The node whose content is read.
  const std::string& node() const;

  // Reads the next chunk. May be called from any thread and returns immediately. Must not be called
  // again before the callback, nor after an error or the last chunk. The callback is called exactly
  // once, on a thread of the core, and must not block. Errors: those of Cursor::next(), and the
  // reason why the node has ended the stream.
  void next(std::move_only_function<void(Result<ResultChunk>)> done);

 private:
  std::shared_ptr<State> state_;
};

// All streams of one node. Thread-safe.
class QueryStreams {
 public:
  using OpenCursor = std::function<Result<std::unique_ptr<Cursor>>(Query)>;

  // The engine behind `open_cursor` and the executor must stay valid until end_all() has returned
  // and the executor's tasks are gone. Those tasks tell `on_failure` why a chunk could not be read.
  QueryStreams(std::string node, OpenCursor open_cursor, Executor& readers,
               const CoreLimits& limits, std::function<void(const Error&)> on_failure = {});
  // Call end_all() first.
  ~QueryStreams();

  // Opens a stream. Blocks, so call it in a task of the reader executor. The first chunk must be
  // ready by the query's deadline. Errors: overloaded, and those of `open_cursor`.
  Result<std::unique_ptr<QueryStream>> open(Query query);

  // Ends streams that have been open for too long, because the database has to preserve what they
  // see. On a full disk, that is after a few seconds.
  void end_expired(std::int64_t now_us, bool is_disk_full = false);

  // Ends all streams and refuses new ones. Running reads are interrupted but not waited for: the
  // executor does that when it stops.
  void end_all(const Error& why);

  // Number of open cursors.
  std::size_t count() const { return *count_; }

 private:
  const std::string node_;
  const OpenCursor open_cursor_;
  Executor& readers_;
  const CoreLimits limits_;
  const std::function<void(const Error&)> on_failure_;
  const std::shared_ptr<std::atomic<std::size_t>> count_;

  std::mutex mutex_;
  // Guarded by mutex_.
  std::optional<Error> ended_;
  // Guarded by mutex_. Some of them may have ended.
  std::vector<std::weak_ptr<QueryStream::State>> streams_;
};

}  // namespace quorate
