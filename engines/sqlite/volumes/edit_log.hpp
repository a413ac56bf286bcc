// A volume's recent edits, within one transaction. They are stored as they came, and the blocks
// that result exist only in memory. Folding stores those blocks and empties the log. So a block
// that changes often is stored once, and one that is cut before the fold, as a WAL's is, never.
//
// Threads: the connection's.
#pragma once

#include <cstdint>

#include "base/data/bytes.hpp"
#include "engines/sqlite/volumes/replay_cache.hpp"
#include "engines/sqlite/volumes/volume_tables.hpp"

namespace quorate::volume {

class EditLog {
 public:
  // Replays the rows that the cache lacks, or all after a rollback or a fold. Both must outlive it.
  EditLog(VolumeTables& tables, ReplayCache& cache);

  // They take the place of the stored blocks.
  const EditedBlocks& blocks() const { return replay_.blocks; }

  // Throws ThrownError with malformed_request if the edit does not give its checksum.
  void add(const EditRow& edit, std::uint64_t version);
  // Must precede any other change of these blocks, which must replace or remove all of them.
  void vacate(const CutRow& range);
  // Stores what was added, and gives the replay back to the cache. It must be the last call.
  void finish();

 private:
  bool replay_new_rows();
  bool apply(const EditRow& edit, std::uint64_t version);
  void fold();

  VolumeTables& tables_;
  ReplayCache& cache_;
  ReplayedEdits replay_;
  // A volume of format 1 gets the table with its first edit, which may yet be rolled back.
  bool has_table_;
  // The next row, and the version of its last edit or 0.
  Encoder added_;
  std::uint64_t added_version_ = 0;
};

}  // namespace quorate::volume
