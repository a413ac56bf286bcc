// How a tree and its shipper see each other. Changes leave in batches, which are numbered from 1.
//
// Threads: any.
#pragma once

#include <optional>
#include <vector>

#include "base/util/error.hpp"
#include "clients/volume/tree/tree_calls.hpp"
#include "protocol/volumes/volume_state.hpp"

namespace quorate::volume {

class TreeUplink {
 public:
  virtual ~TreeUplink() = default;

  // The next batch has its first change. The tree's lock is held.
  virtual void notice_changes() = 0;

  // The others block, without the tree's lock. False and nullopt mean that shipping has stopped.
  // The batch is full, or has enough of a large write. Returns once the next may be filled.
  virtual bool wait_for_room(std::uint64_t batch, bool is_bulk) = 0;
  // Returns the blocks as the cluster has them after this batch or a later one.
  virtual std::optional<std::vector<Change>> fetch_after(std::uint64_t batch,
                                                         const std::vector<BlockPlace>& wanted) = 0;
  // Returns once the application can no longer see an error.
  virtual void give_up(const Error& error, AfterFailure next) = 0;
};

class ChangeOutbox {
 public:
  virtual ~ChangeOutbox() = default;

  // Null disconnects. No call on the tree may be running.
  virtual void connect(TreeUplink* uplink) = 0;
  // Returns the state on which the first batch builds.
  virtual VolumeState first_state() = 0;

  // Returns the batch that has the latest change, or a later one that is already taken.
  virtual std::uint64_t latest_batch() = 0;
  // Returns one that has not left the tree yet. It does not wait for a cache that hangs.
  virtual std::uint64_t next_batch() = 0;
  // Returns all unsent changes, which fit into a commit. Error: corrupt, for a damaged cache.
  virtual Result<std::vector<Change>> take_batch() = 0;
  virtual void set_max_bytes(std::uint64_t max_bytes) = 0;
  // Others wait for commits beside a large write. Its file then gets only a little of each batch.
  virtual void set_crowded(bool is_crowded) = 0;
};

}  // namespace quorate::volume
