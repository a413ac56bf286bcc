// Replaces the content of all data nodes with a base. The base travels through the log in chunks,
// which every data node stores beside its database. The last entry replaces the content on every
// node at the same index: the base becomes a snapshot of that index, which is installed when the
// node is reopened (SnapshotTransfer). So a majority has the base before the restore is committed,
// and a node that misses chunks gets a snapshot from the others. The sender has checked the file;
// nodes only compare its digest. A record with neither bytes nor end discards an unfinished file.
//
// Threads: the writer thread.
#pragma once

#include <optional>

#include "core/node/outcome_lookup.hpp"

namespace quorate {

class ContentRestore {
 public:
  ContentRestore(NodeContext& node, const OutcomeLookup& outcomes);

  // As leader: returns nullopt if the record may be proposed, otherwise its outcome. The last
  // record may be proposed once the whole file is here.
  std::optional<Result<WriteReceipt>> outcome_of(const RestoreRecord& record) const;

  // Returns true if the new content is ready and the node must be reopened to install it, false if
  // the record was only a chunk.
  Result<bool> apply(const RestoreRecord& record, const Entry& entry);

  // As leader: discards an unfinished file that receives no more chunks.
  void maintain();

 private:
  Result<bool> has_all_of(const RestoreEnd& end) const;
  Result<void> take_chunk(const RestoreRecord& chunk);
  void drop();
  Result<void> replace_content(const Entry& entry, const RestoreEnd& end);

  NodeContext& node_;
  const OutcomeLookup& outcomes_;
  // When the last chunk of an unfinished file arrived; nullopt if there is no such file.
  std::optional<std::int64_t> last_chunk_us_;
};

}  // namespace quorate
