// Answers the queries for a volume, each within a read transaction that the caller has open.
//
// Threads: the connection's. Everything here throws SQLite::Exception and ThrownError.
#pragma once

#include "engines/sqlite/pages/copy/pinned_copy.hpp"
#include "engines/sqlite/volumes/replay_cache.hpp"
#include "engines/sqlite/volumes/volume_head.hpp"

namespace quorate::volume {

class VolumeReader {
 public:
  // The database must outlive it, and be the copy's. A restore needs a new reader.
  VolumeReader(SQLite::Database& database, pages::CommittedCopy& copy);
  // For a file outside a node. Its replies have no epoch and no owner.
  explicit VolumeReader(SQLite::Database& database) : tables_(database) {}

  VolumeReply read(const VolumeRead& asked);
  // Returns an inode with the id 0 if the directory has no such name.
  InodeRow find(InodeId directory, std::string_view name);
  // Returns the owner that the last step has left, in whichever epoch.
  PageOwner last_owner();

 private:
  VolumeTables tables_;
  VolumeNotes notes_;
  ReplayCache replays_;
};

}  // namespace quorate::volume
