#include "engines/sqlite/diff/files/inode_names.hpp"

#include <cstdint>

#include "engines/sqlite/diff/scratch_database.hpp"

namespace quorate::diff {

InodeNames::InodeNames()
    : database_(open_scratch_database("CREATE TABLE names (directory, name, inode, PRIMARY KEY "
                                      "(directory, name)) WITHOUT ROWID; "
                                      "CREATE INDEX names_by_inode ON names (inode)")),
      put_(database_.getHandle(), "REPLACE INTO names VALUES (?, ?, ?)"),
      remove_(database_.getHandle(), "DELETE FROM names WHERE directory = ? AND name = ?"),
      select_(database_.getHandle(), "SELECT directory, name FROM names WHERE inode = ?") {}

void InodeNames::apply(const volume::NameRow& row) {
  RawStatement& statement = row.inode == 0 ? remove_ : put_;
  statement.bind(1, static_cast<std::int64_t>(row.directory));
  statement.bind(2, BlobView{row.name});
  if (row.inode != 0) statement.bind(3, static_cast<std::int64_t>(row.inode));
  statement.run();
}

std::vector<PathEnd> InodeNames::names_of(InodeId inode) {
  std::vector<PathEnd> names;
  select_.bind(1, static_cast<std::int64_t>(inode));
  for (volume::SelectedRows row(select_); row; row.next())
    names.push_back({row.number(0), std::string(row.bytes(1))});
  return names;
}

std::string InodeNames::path_of(PathEnd name) {
  for (std::size_t depth = 0; name.directory != volume::kRootInode; ++depth) {
    const std::vector<PathEnd> parents = names_of(name.directory);
    if (parents.empty() || depth == kMaxPathDepth) return "?/" + name.name;
    name = {parents.front().directory, parents.front().name + "/" + name.name};
  }
  return std::move(name.name);
}

}  // namespace quorate::diff
