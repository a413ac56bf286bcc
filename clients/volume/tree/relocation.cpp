#include "clients/volume/tree/relocation.hpp"

#include <sys/stat.h>

#include <algorithm>

#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {

OrObstacle<void> Relocation::prepare_link(TreeInode& inode, const FileName& to) {
  if (local_.locality_of(to.directory, to.name, inode.mode) != Locality::replicated) return {};
  return stage(inode);
}

OrObstacle<void> Relocation::prepare_move(const TreeName& from, const FileName& to) {
  TreeInode& inode = tree_.inodes().at(from.inode);
  if (!S_ISDIR(inode.mode)) return prepare_link(inode, to);
  // A walk relies on the paths of directories.
  if (directories_.empty() && local_.is_moving()) return blocked_by(Obstacle::Kind::other_move);
  if (std::ranges::count(directories_, inode.id) == 0 && local_.begin_move(from, to)) {
    directories_.push_back(inode.id);
    cursors_.push_back({.directory = inode.id});
  }
  return walk();
}

OrObstacle<void> Relocation::finish() {
  if (!std::exchange(is_finishing_, true) && !directories_.empty()) {
    local_.end_moves();
    cursors_.clear();
    for (const InodeId directory : directories_) cursors_.push_back({.directory = directory});
  }
  while (!staged_.empty()) {
    if (!tree_.unsent().has_room()) return blocked_by(Obstacle::Kind::no_room);
    unstage(staged_.begin()->first);
  }
  return walk();
}

OrObstacle<void> Relocation::stage(TreeInode& inode) {
  if (inode.replicated_names > 0) return {};
  if (!inode.is_replicated) {
    if (!tree_.can_grow_by(inode.size)) return lack_space(kAtSizeLimit);
    if (!tree_.unsent().has_room()) return blocked_by(Obstacle::Kind::no_room);
    tree_.replicate(inode);
  }
  const auto [staged, is_new] = staged_.try_emplace(inode.id, 0);
  if (is_new) ++inode.stagings;
  if (!obeys(VolumeRule::send_former_local)) return {};
  while (const auto number = tree_.blocks().checksums().next_in(inode.id, staged->second)) {
    if (!tree_.unsent().has_room()) return blocked_by(Obstacle::Kind::no_room);
    tree_.unsent().note(BlockPlace{inode.id, *number});
    staged->second = *number + 1;
  }
  return {};
}

void Relocation::unstage(InodeId id) {
  if (staged_.erase(id) > 0) --tree_.inodes().at(id).stagings;
  tree_.settle(id);
}

OrObstacle<void> Relocation::walk() {
  while (!cursors_.empty()) {
    const TreeName* const found =
        tree_.names().newest_in(cursors_.back().directory, cursors_.back().position);
    if (found == nullptr) {
      cursors_.pop_back();
      continue;
    }
    const TreeName name = *found;
    if (const auto aligned = align(name); !aligned) return aligned;
    cursors_.back().position = name.position;
    if (S_ISDIR(tree_.inodes().at(name.inode).mode)) cursors_.push_back({.directory = name.inode});
  }
  return {};
}

OrObstacle<void> Relocation::align(TreeName name) {
  // Before the rename, names only become replicated. After it, they only become local.
  if (name.locality != (is_finishing_ ? Locality::replicated : Locality::by_path)) return {};
  TreeInode& inode = tree_.inodes().at(name.inode);
  const Locality wanted = local_.locality_of(name.directory, name.name, inode.mode);
  if (wanted == name.locality) return {};
  if (const auto staged = stage(inode); !staged) return staged;
  if (!tree_.unsent().has_room()) return blocked_by(Obstacle::Kind::no_room);
  name.locality = wanted;
  tree_.set_name(std::move(name));
  unstage(inode.id);
  return {};
}

}  // namespace quorate::volume
