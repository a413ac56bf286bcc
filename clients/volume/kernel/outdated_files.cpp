#include "clients/volume/kernel/outdated_files.hpp"

#include "engines/sqlite/format/side_files.hpp"

namespace quorate::volume {
namespace {

bool is_open_wal_index(VolumeTree& tree, InodeId inode) {
  const std::optional<FileName> name = tree.name_of(inode);
  return name && format::database_of(name->name, format::kWalIndexSuffix) && tree.is_local(inode);
}

}  // namespace

// FUSE's own notice for pages would wait, unkillably, for those of a write that is held.
void evict_open_files(VolumeCalls& calls, const VolumeMount& mount, const FileHelper& helper) {
  constexpr std::chrono::seconds kMaxPassTime{1};
  VolumeTree& tree = calls.tree();
  calls.retire();
  const std::vector<InodeId> files = calls.open_files();
  SteadyTime deadline = SteadyTime::clock::now() + kMaxPassTime;
  for (const InodeId inode : files) {
    mount.expire_status(inode);
    helper.run(FileHelper::Job::evict, inode, path_in_tree(tree, inode), deadline);
  }
  // While its index is unchanged, SQLite answers from its own memory.
  deadline = SteadyTime::clock::now() + kMaxPassTime;
  for (const InodeId inode : files) {
    if (is_open_wal_index(tree, inode))
      helper.run(FileHelper::Job::spoil_wal_index, inode, path_in_tree(tree, inode), deadline);
  }
}

}  // namespace quorate::volume
