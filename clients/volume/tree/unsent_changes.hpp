// What has changed since the last commit began. A row that changes twice is sent once. The bytes
// of whole blocks stay in the cache until then. Cuts and edits keep their order, and go first.
//
// Threads: one at a time.
#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "clients/volume/tree/tree_calls.hpp"
#include "clients/volume/tree/tree_replica.hpp"
#include "protocol/volumes/volume_step.hpp"

namespace quorate::volume {

class UnsentChanges {
 public:
  bool is_empty() const { return bytes_ == 0; }
  // Whether any one operation still fits into the commit. The largest is a write of kMaxWriteBytes.
  // With `spare_blocks`, that holds also after so many blocks have changed.
  bool has_room(std::size_t spare_blocks = 0) const {
    return bytes_ + 2 * spare_blocks * kBlockBytes < kMaxCommitBytes / 2 &&
           edits_ + spare_blocks + kMaxWriteBytes / kBlockBytes < kMaxCommitEdits;
  }
  // Whether so much of the file is unsent that a small commit would notice.
  bool has_bulk_of(InodeId inode) const;
  bool has_whole(BlockPlace place) const { return blocks_.contains(place); }

  void note(InodeRow row);
  void note(NameRow row);
  void note(BlockPlace place);
  void note(const CutRow& cut);
  void note(EditRow edit);

  // Returns all changes, and forgets them. Obstacle: damage.
  OrObstacle<std::vector<Change>> take(TreeReplica& replica);

 private:
  void forget_blocks(const CutRow& range);

  std::vector<Change> cuts_and_edits_;
  std::size_t edits_ = 0;
  std::map<InodeId, Change> inodes_;
  std::set<BlockPlace> blocks_;
  std::map<std::pair<InodeId, std::string>, InodeId> names_;
  // At least their change_bytes().
  std::size_t bytes_ = 0;
};

}  // namespace quorate::volume
