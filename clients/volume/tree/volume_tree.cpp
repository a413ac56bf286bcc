#include "clients/volume/tree/volume_tree.hpp"

#include <algorithm>

#include "clients/volume/tree/directories.hpp"
#include "clients/volume/tree/file_contents.hpp"
#include "clients/volume/tree/inode_status.hpp"
#include "clients/volume/tree/tree_gate.hpp"

namespace quorate::volume {

struct VolumeTree::Parts {
  Parts(std::unique_ptr<TreeReplica> replica, const TreeOptions& options)
      : tree(std::move(replica), options) {}

  template <typename Operation>
  auto on_inode(InodeId id, const Operation& operation) {
    return gate.run([&]() -> std::invoke_result_t<Operation, TreeInode&> {
      TreeInode* const inode = tree.inodes().find(id);
      if (inode == nullptr) return refuse_with(ENOENT);
      return operation(*inode);
    });
  }

  OrObstacle<struct stat> refer_to(const OrObstacle<TreeInode*>& inode, std::uint64_t references) {
    if (!inode) return blocked_by(inode);
    (*inode)->references += references;
    return status(**inode).get();
  }

  template <typename T>
  OrErrno<T> finish(Relocation& relocation, const OrErrno<T>& result) {
    if (!relocation.has_begun()) return result;
    const OrErrno<void> finished = gate.run([&] { return relocation.finish(); });
    if (!finished) return std::unexpected(finished.error());
    return result;
  }

  InodeStatus status(TreeInode& inode) { return {tree, inode}; }
  FileContents contents(TreeInode& inode) { return {tree, inode}; }

  OwnedTree tree;
  LocalNames local{tree};
  Directories directories{tree, local};
  TreeGate gate{tree, local};
};

VolumeTree::VolumeTree(std::unique_ptr<TreeReplica> replica, const TreeOptions& options)
    : parts_(std::make_unique<Parts>(std::move(replica), options)) {}

VolumeTree::~VolumeTree() = default;

OrErrno<struct stat> VolumeTree::lookup(InodeId directory, std::string_view name) {
  return parts_->gate.run(
      [&] { return parts_->refer_to(parts_->directories.find(directory, name), 1); });
}

OrErrno<struct stat> VolumeTree::find(InodeId directory, std::string_view name) {
  return parts_->gate.run(
      [&] { return parts_->refer_to(parts_->directories.find(directory, name), 0); });
}

OrErrno<struct stat> VolumeTree::create(InodeId directory, std::string_view name,
                                        const NewInode& wanted) {
  return parts_->gate.run([&] {
    return parts_->refer_to(parts_->directories.create({directory, std::string(name)}, wanted), 1);
  });
}

OrErrno<struct stat> VolumeTree::link(InodeId inode, InodeId directory, std::string_view name) {
  Relocation relocation(parts_->tree, parts_->local);
  const auto result = parts_->on_inode(inode, [&](TreeInode& found) -> OrObstacle<struct stat> {
    const auto linked = parts_->directories.link(found, {directory, std::string(name)}, relocation);
    if (!linked) return blocked_by(linked);
    return parts_->refer_to(&found, 1);
  });
  return parts_->finish(relocation, result);
}

void VolumeTree::forget(InodeId inode, std::uint64_t references) {
  const auto lock = parts_->gate.hold();
  TreeInode* const found = parts_->tree.inodes().find(inode);
  if (found == nullptr || found->references == 0) return;
  found->references -= std::min(found->references, references);
  parts_->tree.settle(inode);
}

OrErrno<void> VolumeTree::unlink(InodeId directory, std::string_view name) {
  return parts_->gate.run(
      [&] { return parts_->directories.remove({directory, std::string(name)}, false); });
}

OrErrno<void> VolumeTree::remove_directory(InodeId directory, std::string_view name) {
  return parts_->gate.run(
      [&] { return parts_->directories.remove({directory, std::string(name)}, true); });
}

OrErrno<void> VolumeTree::rename(InodeId directory, std::string_view name, InodeId new_directory,
                                 std::string_view new_name, unsigned flags) {
  const FileName from{directory, std::string(name)};
  const FileName to{new_directory, std::string(new_name)};
  Relocation relocation(parts_->tree, parts_->local);
  const auto result =
      parts_->gate.run([&] { return parts_->directories.rename(from, to, flags, relocation); });
  return parts_->finish(relocation, result);
}

OrErrno<void> VolumeTree::list(InodeId directory, std::uint64_t offset, const NameVisitor& visit) {
  return parts_->on_inode(
      directory, [&](TreeInode& found) { return parts_->directories.list(found, offset, visit); });
}

OrErrno<struct stat> VolumeTree::status(InodeId inode) {
  return parts_->on_inode(inode, [&](TreeInode& found) { return parts_->refer_to(&found, 0); });
}

OrErrno<struct stat> VolumeTree::change_status(InodeId inode, const StatusChange& change) {
  return parts_->on_inode(inode,
                          [&](TreeInode& found) { return parts_->status(found).change(change); });
}

OrErrno<std::string> VolumeTree::read_link(InodeId inode) {
  return parts_->on_inode(inode, [&](TreeInode& found) -> OrObstacle<std::string> {
    if (!S_ISLNK(found.mode)) return refuse_with(EINVAL);
    return parts_->tree.inodes().target(inode);
  });
}

OrErrno<struct statvfs> VolumeTree::space() {
  const auto lock = parts_->gate.hold();
  OwnedTree& tree = parts_->tree;
  struct statvfs disk = {};
  if (::statvfs(tree.blocks().directory().c_str(), &disk) != 0) return std::unexpected(errno);
  std::uint64_t free_bytes = disk.f_bavail * disk.f_frsize;
  if (tree.max_bytes() != 0)
    free_bytes = std::min(free_bytes, tree.max_bytes() - std::min(tree.max_bytes(), tree.bytes()));
  struct statvfs shown = {};
  shown.f_bsize = shown.f_frsize = kBlockBytes;
  shown.f_blocks = (tree.bytes() + free_bytes) / kBlockBytes;
  shown.f_bfree = shown.f_bavail = free_bytes / kBlockBytes;
  shown.f_files = tree.options().max_files;
  shown.f_ffree = shown.f_favail = tree.free_files();
  shown.f_namemax = kMaxNameBytes;
  return shown;
}

OrErrno<void> VolumeTree::prepare_writing(InodeId inode) {
  Relocation relocation(parts_->tree, parts_->local);
  const auto result = parts_->on_inode(inode, [&](TreeInode& found) {
    return parts_->directories.review_locality(found, relocation);
  });
  return parts_->finish(relocation, result);
}

OrErrno<std::string> VolumeTree::read(InodeId inode, std::uint64_t offset, std::size_t size) {
  return parts_->on_inode(
      inode, [&](TreeInode& found) { return parts_->contents(found).read(offset, size); });
}

OrErrno<std::size_t> VolumeTree::write(InodeId inode, std::uint64_t offset, std::string_view bytes,
                                       std::optional<std::uint64_t> wal_commit_end,
                                       const WriteHints& hints) {
  return parts_->on_inode(inode, [&](TreeInode& found) {
    return parts_->contents(found).write(offset, bytes, wal_commit_end, hints);
  });
}

OrErrno<void> VolumeTree::allocate(InodeId inode, int mode, std::uint64_t offset,
                                   std::uint64_t size) {
  return parts_->on_inode(inode, [&](TreeInode& found) {
    return parts_->contents(found).allocate(mode, offset, size);
  });
}

OrErrno<std::uint64_t> VolumeTree::seek(InodeId inode, std::uint64_t offset, int whence) {
  return parts_->on_inode(
      inode, [&](TreeInode& found) { return parts_->contents(found).seek(offset, whence); });
}

OrErrno<std::string> VolumeTree::attribute(InodeId inode, const std::string& name) {
  return parts_->on_inode(inode,
                          [&](TreeInode& found) { return parts_->status(found).attribute(name); });
}

OrErrno<void> VolumeTree::set_attribute(InodeId inode, const std::string& name,
                                        std::string_view value, int flags) {
  return parts_->on_inode(inode, [&](TreeInode& found) {
    return parts_->status(found).set_attribute(name, value, flags);
  });
}

OrErrno<void> VolumeTree::remove_attribute(InodeId inode, const std::string& name) {
  return parts_->on_inode(inode, [&](TreeInode& found) {
    return parts_->status(found).set_attribute(name, std::nullopt, 0);
  });
}

OrErrno<std::string> VolumeTree::attribute_names(InodeId inode) {
  return parts_->on_inode(inode, [&](TreeInode& found) -> OrObstacle<std::string> {
    return parts_->status(found).attribute_names();
  });
}

std::optional<FileName> VolumeTree::name_of(InodeId inode) {
  const auto lock = parts_->gate.hold();
  const TreeName* const name = parts_->tree.names().newest_of(inode);
  if (name == nullptr) return std::nullopt;
  return FileName{name->directory, name->name};
}

bool VolumeTree::is_local(InodeId inode) {
  const auto lock = parts_->gate.hold();
  const TreeInode* const found = parts_->tree.inodes().find(inode);
  return found == nullptr || !found->is_replicated;
}

std::uint64_t VolumeTree::wal_commit_end(InodeId inode) {
  const auto lock = parts_->gate.hold();
  return parts_->tree.inodes().wal_commit_end(inode);
}

std::vector<InodeId> VolumeTree::wal_files() {
  const auto lock = parts_->gate.hold();
  return parts_->tree.inodes().named_wal_files();
}

ChangeOutbox& VolumeTree::outbox() {
  return parts_->gate;
}

}  // namespace quorate::volume
