// Leads from an inode to its paths, for which a volume has no index.
#pragma once

#include <string>
#include <vector>

#include "engines/sqlite/diff/files/volume_image.hpp"

namespace quorate::diff {

class InodeNames {
 public:
  InodeNames();

  void apply(const volume::NameRow& row);
  std::vector<PathEnd> names_of(InodeId inode);
  std::string path_of(PathEnd name);

 private:
  SQLite::Database database_;
  RawStatement put_;
  RawStatement remove_;
  RawStatement select_;
};

}  // namespace quorate::diff
