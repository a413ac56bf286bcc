#include "clients/volume/tree/name_table.hpp"

namespace quorate::volume {

const TreeName* NameTable::find(InodeId directory, std::string_view name) const {
  const auto found = by_name_.find(ByName::Key(directory, name));
  return found == by_name_.end() ? nullptr : &*found;
}

const TreeName* NameTable::newest_in(InodeId directory, std::uint64_t before) const {
  const TreeName bound{.directory = directory, .name = {}, .position = before};
  const auto found = by_directory_.upper_bound(&bound);
  return found != by_directory_.end() && (*found)->directory == directory ? *found : nullptr;
}

const TreeName* NameTable::newest_of(InodeId inode, std::uint64_t before) const {
  const TreeName bound{.name = {}, .inode = inode, .position = before};
  const auto found = by_inode_.upper_bound(&bound);
  return found != by_inode_.end() && (*found)->inode == inode ? *found : nullptr;
}

void NameTable::add(TreeName name) {
  if (name.position == 0) name.position = next_position_++;
  const TreeName* const added = &*by_name_.insert(std::move(name)).first;
  by_directory_.insert(added);
  by_inode_.insert(added);
}

void NameTable::erase(const TreeName& name) {
  by_directory_.erase(&name);
  by_inode_.erase(&name);
  by_name_.erase(by_name_.find(name));
}

void NameTable::clear() {
  by_directory_.clear();
  by_inode_.clear();
  by_name_.clear();
}

}  // namespace quorate::volume
