// The one row that has a volume's state.
//
// Its owner counts only in the epoch in which it was written. The owner is also a note of the
// database, which a restore keeps and a fork lacks, and that note counts in any other epoch.
#pragma once

#include "engines/sqlite/pages/history/history_store.hpp"
#include "engines/sqlite/volumes/volume_tables.hpp"

namespace quorate::volume {

// What the database's notes say. They need to be read only once in an epoch, because each change
// of the owner also writes the row.
struct VolumeNotes {
  std::uint64_t epoch = 0;
  PageOwner owner;
};

struct VolumeHead {
  VolumeState state;
  // A hash of the present owner's last commit; 0 if there is none.
  std::uint64_t last_commit = 0;
};

VolumeNotes read_volume_notes(pages::HistoryStore& store, const std::string& cluster_id);
VolumeHead read_volume_head(VolumeTables& tables, const VolumeNotes& notes);
void write_volume_head(VolumeTables& tables, const VolumeHead& head);

}  // namespace quorate::volume
