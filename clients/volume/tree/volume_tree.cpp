#include "clients/volume/tree/volume_tree.hpp"

#include <algorithm>

#include "clients/volume/tree/tree_gate.hpp"

namespace quorate::volume {
namespace {

// Returns an operation for the gate, which passes the inode on if it exists.
template <typename Operation>
auto on_inode(InodeId id, Operation operation) {
  return [=](TreeParts& parts) -> std::invoke_result_t<Operation, TreeParts&, TreeInode&> {
    TreeInode* const inode = parts.tree.inodes().find(id);
    if (inode == nullptr) return refuse_with(ENOENT);
    return operation(parts, *inode);
  };
}

// Keeps a Relocation between the attempts of one operation.
class PendingRelocation {
 public:
  Relocation& in(TreeParts& parts) {
    return relocation_ ? *relocation_ : relocation_.emplace(parts.tree, parts.local);
  }

  // Returns the operation's result, unless the relocation cannot be finished.
  template <typename T>
  OrErrno<T> finish(TreeGate& gate, const OrErrno<T>& result) {
    if (!relocation_ || !relocation_->has_begun()) return result;
    const OrErrno<void> finished = gate.run([&](TreeParts& parts) { return in(parts).finish(); });
    if (!finished) return std::unexpected(finished.error());
    return result;
  }

 private:
  std::optional<Relocation> relocation_;
};

}  // namespace

VolumeTree::VolumeTree(std::unique_ptr<TreeReplica> replica, const TreeOptions& options)
    : gate_(std::make_unique<TreeGate>(std::move(replica), options)) {}

VolumeTree::~VolumeTree() = default;

OrErrno<struct stat> VolumeTree::lookup(InodeId directory, std::string_view name) {
  return gate_->run(
      [&](TreeParts& parts) { return parts.refer_to(parts.directories.find(directory, name), 1); });
}

OrErrno<struct stat> VolumeTree::find(InodeId directory, std::string_view name) {
  return gate_->run(
      [&](TreeParts& parts) { return parts.refer_to(parts.directories.find(directory, name), 0); });
}

OrErrno<struct stat> VolumeTree::create(InodeId directory, std::string_view name,
                                        const NewInode& wanted) {
  return gate_->run([&](TreeParts& parts) {
    return parts.refer_to(parts.directories.create({directory, std::string(name)}, wanted), 1);
  });
}

OrErrno<struct stat> VolumeTree::link(InodeId inode, InodeId directory, std::string_view name) {
  PendingRelocation relocation;
  const auto result = gate_->run(
      on_inode(inode, [&](TreeParts& parts, TreeInode& found) -> OrObstacle<struct stat> {
        const auto linked =
            parts.directories.link(found, {directory, std::string(name)}, relocation.in(parts));
        if (!linked) return blocked_by(linked);
        return parts.refer_to(&found, 1);
      }));
  return relocation.finish(*gate_, result);
}

void VolumeTree::forget(InodeId inode, std::uint64_t references) {
  gate_->run_once([&](TreeParts& parts) {
    TreeInode* const found = parts.tree.inodes().find(inode);
    if (found == nullptr || found->references == 0) return;
    found->references -= std::min(found->references, references);
    parts.tree.settle(inode);
  });
}

OrErrno<void> VolumeTree::unlink(InodeId directory, std::string_view name) {
  return gate_->run([&](TreeParts& parts) {
    return parts.directories.remove({directory, std::string(name)}, false);
  });
}

OrErrno<void> VolumeTree::remove_directory(InodeId directory, std::string_view name) {
  return gate_->run([&](TreeParts& parts) {
    return parts.directories.remove({directory, std::string(name)}, true);
  });
}

OrErrno<void> VolumeTree::rename(InodeId directory, std::string_view name, InodeId new_directory,
                                 std::string_view new_name, unsigned flags) {
  const FileName from{directory, std::string(name)};
  const FileName to{new_directory, std::string(new_name)};
  PendingRelocation relocation;
  const auto result = gate_->run([&](TreeParts& parts) {
    return parts.directories.rename(from, to, flags, relocation.in(parts));
  });
  return relocation.finish(*gate_, result);
}

OrErrno<void> VolumeTree::list(InodeId directory, std::uint64_t offset, const NameVisitor& visit) {
  return gate_->run(on_inode(directory, [&](TreeParts& parts, TreeInode& found) {
    return parts.directories.list(found, offset, visit);
  }));
}

OrErrno<struct stat> VolumeTree::status(InodeId inode) {
  return gate_->run(on_inode(
      inode, [&](TreeParts& parts, TreeInode& found) { return parts.refer_to(&found, 0); }));
}

OrErrno<struct stat> VolumeTree::change_status(InodeId inode, const StatusChange& change) {
  return gate_->run(on_inode(inode, [&](TreeParts& parts, TreeInode& found) {
    return parts.status(found).change(change);
  }));
}

OrErrno<std::string> VolumeTree::read_link(InodeId inode) {
  return gate_->run(
      on_inode(inode, [&](TreeParts& parts, TreeInode& found) -> OrObstacle<std::string> {
        if (!S_ISLNK(found.mode)) return refuse_with(EINVAL);
        return parts.tree.inodes().target(inode);
      }));
}

OrErrno<struct statvfs> VolumeTree::space() {
  return gate_->run_once([&](TreeParts& parts) -> OrErrno<struct statvfs> {
    OwnedTree& tree = parts.tree;
    struct statvfs disk = {};
    if (::statvfs(tree.blocks().directory().c_str(), &disk) != 0) return std::unexpected(errno);
    std::uint64_t free_bytes = disk.f_bavail * disk.f_frsize;
    if (tree.max_bytes() != 0)
      free_bytes =
          std::min(free_bytes, tree.max_bytes() - std::min(tree.max_bytes(), tree.bytes()));
    struct statvfs shown = {};
    shown.f_bsize = shown.f_frsize = kBlockBytes;
    shown.f_blocks = (tree.bytes() + free_bytes) / kBlockBytes;
    shown.f_bfree = shown.f_bavail = free_bytes / kBlockBytes;
    shown.f_files = tree.options().max_files;
    shown.f_ffree = shown.f_favail = tree.free_files();
    shown.f_namemax = kMaxNameBytes;
    return shown;
  });
}

OrErrno<void> VolumeTree::prepare_writing(InodeId inode) {
  PendingRelocation relocation;
  const auto result = gate_->run(on_inode(inode, [&](TreeParts& parts, TreeInode& found) {
    return parts.directories.review_locality(found, relocation.in(parts));
  }));
  return relocation.finish(*gate_, result);
}

OrErrno<std::string> VolumeTree::read(InodeId inode, std::uint64_t offset, std::size_t size) {
  return gate_->run(on_inode(inode, [&](TreeParts& parts, TreeInode& found) {
    return parts.contents(found).read(offset, size);
  }));
}

OrErrno<std::size_t> VolumeTree::write(InodeId inode, std::uint64_t offset, std::string_view bytes,
                                       std::optional<std::uint64_t> wal_commit_end,
                                       const WriteHints& hints) {
  return gate_->run(on_inode(inode, [&](TreeParts& parts, TreeInode& found) {
    return parts.contents(found).write(offset, bytes, wal_commit_end, hints);
  }));
}

OrErrno<void> VolumeTree::write_together(std::span<const SmallWrite> writes) {
  return gate_->run([&](TreeParts& parts) -> OrObstacle<void> {
    // Any wait must come before the first change.
    for (const SmallWrite& write : writes) {
      TreeInode* const found = parts.tree.inodes().find(write.inode);
      if (found == nullptr) return refuse_with(ENOENT);
      if (!parts.tree.has_room_in(write.inode, 2 * writes.size()))
        return blocked_by(Obstacle::Kind::no_room);
      if (const auto read = parts.contents(*found).read(write.offset, write.bytes.size()); !read)
        return blocked_by(read);
    }
    for (const SmallWrite& write : writes) {
      const auto written = parts.contents(parts.tree.inodes().at(write.inode))
                               .write(write.offset, write.bytes, write.wal_commit_end, {});
      if (!written) return blocked_by(written);
      if (*written < write.bytes.size()) return refuse_with(ENOSPC);
    }
    return {};
  });
}

OrErrno<void> VolumeTree::allocate(InodeId inode, int mode, std::uint64_t offset,
                                   std::uint64_t size) {
  return gate_->run(on_inode(inode, [&](TreeParts& parts, TreeInode& found) {
    return parts.contents(found).allocate(mode, offset, size);
  }));
}

OrErrno<std::uint64_t> VolumeTree::seek(InodeId inode, std::uint64_t offset, int whence) {
  return gate_->run(on_inode(inode, [&](TreeParts& parts, TreeInode& found) {
    return parts.contents(found).seek(offset, whence);
  }));
}

OrErrno<std::string> VolumeTree::attribute(InodeId inode, const std::string& name) {
  return gate_->run(on_inode(inode, [&](TreeParts& parts, TreeInode& found) {
    return parts.status(found).attribute(name);
  }));
}

OrErrno<void> VolumeTree::set_attribute(InodeId inode, const std::string& name,
                                        std::string_view value, int flags) {
  return gate_->run(on_inode(inode, [&](TreeParts& parts, TreeInode& found) {
    return parts.status(found).set_attribute(name, value, flags);
  }));
}

OrErrno<void> VolumeTree::remove_attribute(InodeId inode, const std::string& name) {
  return gate_->run(on_inode(inode, [&](TreeParts& parts, TreeInode& found) {
    return parts.status(found).set_attribute(name, std::nullopt, 0);
  }));
}

OrErrno<std::string> VolumeTree::attribute_names(InodeId inode) {
  return gate_->run(
      on_inode(inode, [&](TreeParts& parts, TreeInode& found) -> OrObstacle<std::string> {
        return parts.status(found).attribute_names();
      }));
}

std::optional<FileName> VolumeTree::name_of(InodeId inode) {
  return gate_->run_once([&](TreeParts& parts) -> std::optional<FileName> {
    const TreeName* const name = parts.tree.names().newest_of(inode);
    if (name == nullptr) return std::nullopt;
    return FileName{name->directory, name->name};
  });
}

bool VolumeTree::is_local(InodeId inode) {
  return gate_->run_once([&](TreeParts& parts) {
    const TreeInode* const found = parts.tree.inodes().find(inode);
    return found == nullptr || !found->is_replicated;
  });
}

std::uint64_t VolumeTree::wal_commit_end(InodeId inode) {
  return gate_->run_once(
      [&](TreeParts& parts) { return parts.tree.inodes().wal_commit_end(inode); });
}

std::vector<InodeId> VolumeTree::wal_files() {
  return gate_->run_once([&](TreeParts& parts) { return parts.tree.inodes().named_wal_files(); });
}

std::vector<InodeId> VolumeTree::files_with_attribute(const std::string& name) {
  return gate_->run_once(
      [&](TreeParts& parts) { return parts.tree.inodes().with_attribute(name); });
}

std::map<std::filesystem::path, std::filesystem::path> VolumeTree::links() {
  const auto found = gate_->run_once([](TreeParts& parts) {
    std::vector<std::pair<TreePath, std::string>> all;
    for (const auto& [inode, target] : parts.tree.inodes().targets()) {
      if (const TreeName* const name = parts.tree.names().newest_of(inode))
        all.emplace_back(parts.local.path_of(name->directory, name->name), target);
    }
    return all;
  });
  std::map<std::filesystem::path, std::filesystem::path> links;
  for (const auto& [names, target] : found) {
    std::filesystem::path path;
    for (const std::string& name : names) path /= name;
    links.emplace(std::move(path), target);
  }
  return links;
}

void VolumeTree::visit_rows(const std::function<void(const Change&)>& visit) {
  gate_->run_once([&](TreeParts& parts) {
    InodeTable& inodes = parts.tree.inodes();
    const NameTable& names = parts.tree.names();
    for (std::vector<InodeId> waiting{kRootInode}; !waiting.empty();) {
      const InodeId inode = waiting.back();
      waiting.pop_back();
      visit(inodes.row_of(inodes.at(inode)));
      for (const TreeName* name = names.newest_in(inode); name != nullptr;
           name = names.newest_in(inode, name->position)) {
        if (name->locality != Locality::replicated) continue;
        visit(NameRow{.directory = inode, .name = name->name, .inode = name->inode});
        waiting.push_back(name->inode);
      }
    }
  });
}

void VolumeTree::give_up(const Error& error, AfterFailure next) {
  gate_->fail_for_good(error, next);
}

std::filesystem::path VolumeTree::cache_directory() {
  return gate_->run_once([](TreeParts& parts) { return parts.tree.blocks().directory(); });
}

ChangeOutbox& VolumeTree::outbox() {
  return *gate_;
}

}  // namespace quorate::volume
