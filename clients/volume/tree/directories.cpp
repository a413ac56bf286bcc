#include "clients/volume/tree/directories.hpp"

#include <sys/stat.h>

#include <cstdio>

#include "clients/volume/tree/inode_status.hpp"

namespace quorate::volume {
namespace {

OrObstacle<void> check_new_inode(const NewInode& wanted) {
  switch (wanted.mode & S_IFMT) {
    case S_IFREG:
    case S_IFDIR:
    case S_IFSOCK:
    case S_IFIFO: return {};
    case S_IFLNK:
      if (wanted.target.empty() || wanted.target.contains('\0')) return refuse_with(ENOENT);
      if (wanted.target.size() > kMaxTargetBytes) return refuse_with(ENAMETOOLONG);
      return {};
    default: return refuse_with(EPERM);
  }
}

}  // namespace

OrObstacle<TreeInode*> Directories::occupant(InodeId directory, std::string_view name) {
  const TreeInode* const parent = tree_.inodes().find(directory);
  if (parent == nullptr) return refuse_with(ENOENT);
  if (!S_ISDIR(parent->mode)) return refuse_with(ENOTDIR);
  if (parent->names == 0 && directory != kRootInode) return refuse_with(ENOENT);
  if (name.size() > kMaxNameBytes) return refuse_with(ENAMETOOLONG);
  if (name.empty() || name == "." || name == ".." || name.contains('/') || name.contains('\0'))
    return refuse_with(EINVAL);
  const TreeName* const found = tree_.names().find(directory, name);
  return found == nullptr ? nullptr : &tree_.inodes().at(found->inode);
}

OrObstacle<TreeInode*> Directories::find(InodeId directory, std::string_view name) {
  const OrObstacle<TreeInode*> found = occupant(directory, name);
  if (found && *found == nullptr) return refuse_with(ENOENT);
  return found;
}

OrObstacle<void> Directories::list(const TreeInode& directory, std::uint64_t offset,
                                   const NameVisitor& visit) {
  if (!S_ISDIR(directory.mode)) return refuse_with(ENOTDIR);
  if (offset < 1 && !visit({".", directory.id, S_IFDIR, 1})) return {};
  if (offset < 2 && !visit({"..", tree_.replica().parent_of(directory.id), S_IFDIR, 2})) return {};
  if (offset < NameTable::kFirstPosition) offset = NameTable::kEndPosition;
  while (const TreeName* const name = tree_.names().newest_in(directory.id, offset)) {
    offset = name->position;
    if (!visit({name->name, name->inode, tree_.inodes().at(name->inode).mode, offset})) break;
  }
  return {};
}

OrObstacle<void> Directories::check_new(const FileName& name) {
  const OrObstacle<TreeInode*> found = occupant(name.directory, name.name);
  if (!found) return blocked_by(found);
  if (*found != nullptr) return refuse_with(EEXIST);
  if (tree_.free_files() == 0) return lack_space(kAtFileLimit);
  return {};
}

OrObstacle<TreeInode*> Directories::create(const FileName& name, const NewInode& wanted) {
  if (const auto checked = check_new(name); !checked) return blocked_by(checked);
  if (const auto checked = check_new_inode(wanted); !checked) return blocked_by(checked);
  const OrObstacle<Locality> locality =
      local_.locality_of_new(name.directory, name.name, wanted.mode);
  if (!locality) return blocked_by(locality);
  if (!tree_.unsent().has_room()) return blocked_by(Obstacle::Kind::no_room);

  TreeInode& parent = tree_.inodes().at(name.directory);
  InodeRow row{.mode = wanted.mode & (S_IFMT | ALLPERMS),
               .user = portable_owner(wanted.user, tree_.options().user),
               .group = portable_owner(wanted.group, tree_.options().group)};
  if (S_ISLNK(row.mode)) row.target = wanted.target;
  if ((parent.mode & S_ISGID) != 0) {
    row.group = parent.group;
    if (S_ISDIR(row.mode)) row.mode |= S_ISGID;
  }
  TreeInode& inode = tree_.add_inode(std::move(row));
  if (*locality == Locality::replicated) tree_.replicate(inode);
  tree_.set_name({name.directory, name.name, inode.id, *locality});
  tree_.mark_directory(name.directory, *locality);
  return &inode;
}

void Directories::give_name(TreeInode& inode, const FileName& name) {
  const Locality locality = local_.locality_of(name.directory, name.name, inode.mode);
  tree_.set_name({name.directory, name.name, inode.id, locality});
  tree_.mark_directory(name.directory, locality);
  tree_.mark_changed(inode);
}

void Directories::take_name(const FileName& name) {
  const TreeName& found = *tree_.names().find(name.directory, name.name);
  tree_.mark_directory(name.directory, found.locality);
  tree_.remove_name(found);
}

OrObstacle<void> Directories::link(TreeInode& inode, const FileName& name, Relocation& relocation) {
  if (const auto checked = check_new(name); !checked) return checked;
  if (S_ISDIR(inode.mode)) return refuse_with(EPERM);
  if (inode.names == 0) return refuse_with(ENOENT);
  if (const auto prepared = relocation.prepare_link(inode, name); !prepared) return prepared;
  if (!tree_.unsent().has_room()) return blocked_by(Obstacle::Kind::no_room);
  give_name(inode, name);
  return {};
}

OrObstacle<void> Directories::review_locality(TreeInode& inode, Relocation& relocation) {
  const TreeName* const found = tree_.names().newest_of(inode.id);
  if (found == nullptr || found->locality != Locality::by_kind) return {};
  const FileName name{found->directory, found->name};
  const OrObstacle<Locality> locality =
      local_.locality_of_new(name.directory, name.name, inode.mode);
  if (!locality) return blocked_by(locality);
  if (*locality == Locality::by_kind) return {};
  if (const auto prepared = relocation.prepare_link(inode, name); !prepared) return prepared;
  if (!tree_.unsent().has_room()) return blocked_by(Obstacle::Kind::no_room);
  tree_.set_name({name.directory, name.name, inode.id, *locality});
  return {};
}

OrObstacle<void> Directories::check_removal(const TreeInode& inode, bool is_directory) const {
  if (S_ISDIR(inode.mode) != is_directory) return refuse_with(is_directory ? ENOTDIR : EISDIR);
  if (is_directory && tree_.names().newest_in(inode.id) != nullptr) return refuse_with(ENOTEMPTY);
  return {};
}

OrObstacle<void> Directories::remove(const FileName& name, bool is_directory) {
  const OrObstacle<TreeInode*> found = find(name.directory, name.name);
  if (!found) return blocked_by(found);
  if (const auto checked = check_removal(**found, is_directory); !checked) return checked;
  if (!tree_.unsent().has_room()) return blocked_by(Obstacle::Kind::no_room);
  take_name(name);
  tree_.mark_changed(**found);
  tree_.settle((*found)->id);
  return {};
}

bool Directories::is_within(InodeId directory, const TreeInode& ancestor) const {
  if (!S_ISDIR(ancestor.mode)) return false;
  while (directory != ancestor.id && directory != kRootInode)
    directory = tree_.replica().parent_of(directory);
  return directory == ancestor.id;
}

OrObstacle<void> Directories::rename(const FileName& from, const FileName& to, unsigned flags,
                                     Relocation& relocation) {
  const bool is_exchange = flags == RENAME_EXCHANGE;
  if (flags != 0 && flags != RENAME_NOREPLACE && !is_exchange) return refuse_with(EINVAL);
  const OrObstacle<TreeInode*> source = find(from.directory, from.name);
  if (!source) return blocked_by(source);
  const OrObstacle<TreeInode*> target =
      is_exchange ? find(to.directory, to.name) : occupant(to.directory, to.name);
  if (!target) return blocked_by(target);
  TreeInode& moved = **source;
  TreeInode* const other = *target;
  if (other != nullptr && flags == RENAME_NOREPLACE) return refuse_with(EEXIST);
  if (other == &moved) return {};
  if (is_within(to.directory, moved)) return refuse_with(EINVAL);
  if (other != nullptr && is_within(from.directory, *other))
    return refuse_with(is_exchange ? EINVAL : ENOTEMPTY);

  OrObstacle<void> ready;
  if (other != nullptr && !is_exchange) ready = check_removal(*other, S_ISDIR(moved.mode));
  if (ready) ready = relocation.prepare_move(*tree_.names().find(from.directory, from.name), to);
  if (ready && is_exchange)
    ready = relocation.prepare_move(*tree_.names().find(to.directory, to.name), from);
  if (!ready) return ready;
  if (!tree_.unsent().has_room()) return blocked_by(Obstacle::Kind::no_room);

  if (is_exchange) {
    give_name(*other, from);
  } else {
    take_name(from);
  }
  give_name(moved, to);
  tree_.settle(moved.id);
  if (other != nullptr) {
    tree_.mark_changed(*other);
    tree_.settle(other->id);
  }
  return {};
}

}  // namespace quorate::volume
