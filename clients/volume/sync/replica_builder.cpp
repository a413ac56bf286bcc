#include "clients/volume/sync/replica_builder.hpp"

#include <sys/stat.h>

#include "clients/volume/tree/tree_calls.hpp"

namespace quorate::volume {
namespace {

// A follower may hear of new files before it hears that others were removed.
constexpr std::uint64_t kMaxFollowedFiles = 2 * kMaxFiles;
// Leaves an owner more numbers than it can use.
constexpr InodeId kMaxLastInode = 1ULL << 62;

std::unexpected<Error> invalid_tree(InodeId inode, const std::string& fault) {
  return fail(ErrorCode::corrupt, "The volume is damaged: inode " + std::to_string(inode) + " " +
                                      fault + ". Restore it to an earlier point in time.");
}

}  // namespace

ReplicaBuilder::ReplicaBuilder(TreeReplica& replica) : replica_(replica), unchecked_{kRootInode} {
  replica_.names.clear();
  replica_.inodes = {};
  replica_.nameless.clear();
}

Result<void> ReplicaBuilder::apply(const Change& change) {
  if (replica_.inodes.size() > kMaxFollowedFiles || replica_.names.size() > kMaxFollowedFiles) {
    return fail(ErrorCode::corrupt, "The volume has more than " + std::to_string(kMaxFiles) +
                                        " files, which is a host's limit.");
  }
  return std::visit([this](const auto& row) { return this->apply_row(row); }, change);
}

Result<void> ReplicaBuilder::apply_row(const CutRow& row) {
  return replica_.blocks.cut(row);
}

Result<void> ReplicaBuilder::apply_row(const BlockRow& row) {
  if (row.bytes.size() > kBlockBytes || start_of_block(row.place.number) >= kMaxFileBytes)
    return invalid_tree(row.place.inode, "is too large");
  unchecked_.insert(row.place.inode);
  return replica_.blocks.replace(row);
}

Result<void> ReplicaBuilder::apply_row(const InodeRow& row) {
  if (row.mode == 0) {
    if (replica_.blocks.checksums().count(row.id) > 0) replica_.blocks.remove(row.id);
    if (replica_.inodes.find(row.id) == nullptr) return {};
  } else if (!S_ISREG(row.mode) && !S_ISDIR(row.mode) && !S_ISLNK(row.mode)) {
    return invalid_tree(row.id, "has an unknown type");
  }
  if (row.size > (S_ISREG(row.mode) ? kMaxFileBytes : 0))
    return invalid_tree(row.id, "is too large");
  replica_.assign_inode(row).is_replicated = true;
  unchecked_.insert(row.id);
  return {};
}

Result<void> ReplicaBuilder::apply_row(const NameRow& row) {
  if (const TreeName* const former = replica_.names.find(row.directory, row.name)) {
    unchecked_.insert(former->inode);
    replica_.erase_name(*former);
  }
  if (row.inode == 0) return {};
  replica_.add_name({row.directory, row.name, row.inode});
  unchecked_.insert({row.directory, row.inode});
  return {};
}

Result<void> ReplicaBuilder::apply_row(const EditRow& row) {
  return invalid_tree(row.place.inode, "has an edit in place of a block");
}

Result<void> ReplicaBuilder::complete(const VolumeState& state) {
  replica_.state = state;
  if (state.last_inode > kMaxLastInode)
    return invalid_tree(state.last_inode, "has too high a number");
  InodeSet rooted{kRootInode};
  for (const InodeId id : unchecked_) {
    if (const Result<void> checked = check_inode(id, rooted); !checked) return fail(checked);
  }
  unchecked_ = InodeSet();
  return {};
}

Result<void> ReplicaBuilder::check_inode(InodeId id, InodeSet& rooted) {
  const TreeInode& inode = replica_.inodes.find_or_add(id);
  const bool has_entries = replica_.names.newest_in(id) != nullptr;
  if ((has_entries || id == kRootInode) && !S_ISDIR(inode.mode))
    return invalid_tree(id, "is used as a directory, but is none");
  if (replica_.blocks.checksums().next_in(id, blocks_up_to(inode.size)))
    return invalid_tree(id, "has blocks beyond its size");
  replica_.nameless.erase(id);
  if (inode.mode == 0) {
    if (inode.names > 0) return invalid_tree(id, "has a name, but does not exist");
    replica_.inodes.erase(id);
    return {};
  }
  if (id > replica_.state.last_inode) return invalid_tree(id, "has too high a number");
  if (inode.names == 0 && id != kRootInode) replica_.nameless.insert(id);
  if (!S_ISDIR(inode.mode)) return {};
  if (inode.names > (id == kRootInode ? 0U : 1U))
    return invalid_tree(id, "is a directory with two names");
  return has_entries ? check_ancestors(id, rooted) : Result<void>();
}

Result<void> ReplicaBuilder::check_ancestors(InodeId directory, InodeSet& rooted) const {
  InodeSet passed;
  while (!rooted.contains(directory)) {
    if (!passed.insert(directory).second)
      return invalid_tree(directory, "is a directory inside itself");
    const TreeName* const name = replica_.names.newest_of(directory);
    if (name == nullptr) return invalid_tree(directory, "is a directory with files, but no name");
    directory = name->directory;
  }
  rooted.merge(passed);
  return {};
}

}  // namespace quorate::volume
