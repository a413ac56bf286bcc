// Copies a database as it is just before a restore replaces it, so that the writes which arrived
// during the restore can be kept. The restore's last entry waits on this node until that is done.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread. The copy is made on the reader executor.
#pragma once

#include <functional>
#include <optional>

#include "base/util/checked_mutex.hpp"
#include "core/consensus/types.hpp"
#include "core/data/answers.hpp"
#include "core/services/node_runtime.hpp"
#include "core/storage/engine_files.hpp"
#include "core/writing/replica_progress.hpp"

namespace quorate {

class CopyBeforeRestore {
 public:
  // Gets true if the file was written, and false if there was no need. Errors: deadline_exceeded
  // (the restore has not come); those of EngineFiles::backup(). If the lane closes, it is dropped.
  using Done = std::move_only_function<void(Result<bool>)>;

  CopyBeforeRestore(const NodeRuntime& node, EngineFiles& files, const ReplicaProgress& progress)
      : node_(node), files_(files), progress_(progress), last_batch_(progress.own_index) {}

  // [any] Takes the place of an earlier request, whose callback is dropped.
  void request(ReplacedDataWish wish, Done done) EXCLUDES(mutex_);
  // Call it before each entry is applied. If it returns true, the entry must wait for `resume`.
  bool delays(const Entry& entry, const std::function<void()>& resume) EXCLUDES(mutex_);
  void expire(std::int64_t now_us) EXCLUDES(mutex_);

 private:
  struct Request {
    ReplacedDataWish wish;
    Done done;
  };

  std::optional<Request> take_if(const std::function<bool(const ReplacedDataWish&)>& is_due)
      EXCLUDES(mutex_);

  const NodeRuntime& node_;
  EngineFiles& files_;
  const ReplicaProgress& progress_;
  // No later entry has changed the data.
  Index last_batch_;
  bool is_copying_ = false;
  Mutex mutex_;
  std::optional<Request> request_ GUARDED_BY(mutex_);
};

}  // namespace quorate
