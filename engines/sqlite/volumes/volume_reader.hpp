// Answers the queries for a volume, each within a read transaction that the caller has open.
//
// Threads: the connection's. Everything here throws SQLite::Exception and ThrownError.
#pragma once

#include "engines/sqlite/pages/pinned_copy.hpp"
#include "engines/sqlite/volumes/volume_head.hpp"

namespace quorate::volume {

class VolumeReader {
 public:
  // The database must outlive it, and be the copy's. A restore needs a new reader.
  VolumeReader(SQLite::Database& database, CommittedCopy& copy);

  VolumeReply read(const VolumeRead& asked);

 private:
  VolumeTables tables_;
  VolumeNotes notes_;
};

}  // namespace quorate::volume
