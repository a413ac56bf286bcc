// Lists the paths that differ between two states of a volume. Contents are compared by the
// checksums of their blocks, and times are ignored.
#pragma once

#include <functional>
#include <string>

#include "engines/sqlite/diff/commit_effects.hpp"
#include "engines/sqlite/diff/files/volume_image.hpp"

namespace quorate::diff {

struct FileDifference {
  std::string path;
  FileChange change = FileChange::changed;
  // The id is 0 in a state that lacks the path.
  const InodeRow& before;
  const InodeRow& after;
  bool is_sqlite = false;
};

// A SQLite file also counts as changed if its WAL or its journal has. Takes 16 bytes of memory for
// each file of a state.
void for_each_file_difference(VolumeImage& before, VolumeImage& after,
                              const std::function<void(const FileDifference&)>& visit);

}  // namespace quorate::diff
