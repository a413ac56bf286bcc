// Passes a snapshot from the thread that reads a node's copy to one that stores it elsewhere, so
// that it takes no room on the node's disk. The bytes are those of EngineFiles::snapshot().
// Thread-safe.
#pragma once

#include <condition_variable>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/digest.hpp"
#include "base/util/error.hpp"
#include "core/consensus/types.hpp"

namespace quorate {

class SnapshotPipe {
 public:
  struct Head {
    Index index = 0;
    Digest digest;
  };

  explicit SnapshotPipe(std::size_t part_bytes) : part_bytes_(part_bytes) {}

  // Comes before the first write().
  void begin(const Head& head);
  // Blocks while a whole part waits to be read. Error: the one that the pipe has ended with.
  Result<void> write(std::string_view bytes);
  // Either side may end the pipe. Only the first call counts.
  void end(Result<void> result);

  // Both block. Errors: the one that the pipe has ended with, deadline_exceeded.
  Result<Head> head();
  // Returns the next part, or an empty string after the last one.
  Result<std::string> read();

 private:
  const std::size_t part_bytes_;
  // Guards everything below.
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<Head> head_;
  std::string bytes_;
  std::optional<Result<void>> result_;
};

// What an engine implements if it can make a snapshot without a file.
class SnapshotSource {
 public:
  virtual ~SnapshotSource() = default;
  // Begins the pipe and writes all of the snapshot, but does not end it. Meanwhile, the engine
  // preserves what the snapshot sees, as for any reader. Any thread. Errors: those of
  // EngineFiles::snapshot() and of the pipe; not_supported, if this content needs a file.
  virtual Result<void> stream_snapshot(SnapshotPipe& pipe) = 0;
};

}  // namespace quorate
