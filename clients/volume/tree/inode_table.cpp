#include "clients/volume/tree/inode_table.hpp"

namespace quorate::volume {
namespace {

template <typename T>
T rare_field(const std::map<InodeId, T>& values, InodeId id) {
  const auto found = values.find(id);
  return found == values.end() ? T() : found->second;
}

template <typename T>
void set_rare_field(std::map<InodeId, T>& values, InodeId id, const T& value) {
  if (value == T()) {
    values.erase(id);
  } else {
    values[id] = value;
  }
}

}  // namespace

TreeInode* InodeTable::find(InodeId id) {
  const auto found = inodes_.find(id);
  return found == inodes_.end() ? nullptr : &found->second;
}

TreeInode& InodeTable::find_or_add(InodeId id) {
  return inodes_.try_emplace(id, TreeInode{.id = id}).first->second;
}

void InodeTable::erase(InodeId id) {
  inodes_.erase(id);
  targets_.erase(id);
  attributes_.erase(id);
  wal_commit_ends_.erase(id);
}

TreeInode& InodeTable::assign(const InodeRow& row) {
  TreeInode& inode = find_or_add(row.id);
  inode.mode = row.mode;
  inode.user = row.user;
  inode.group = row.group;
  inode.size = row.size;
  inode.accessed_ns = row.accessed_ns;
  inode.modified_ns = row.modified_ns;
  inode.changed_ns = row.changed_ns;
  set_rare_field(targets_, row.id, row.target);
  set_attributes(row.id, row.attributes);
  set_wal_commit_end(row.id, row.wal_commit_end);
  return inode;
}

InodeRow InodeTable::row_of(const TreeInode& inode) const {
  return {.id = inode.id,
          .mode = inode.mode,
          .user = inode.user,
          .group = inode.group,
          .size = inode.size,
          .accessed_ns = inode.accessed_ns,
          .modified_ns = inode.modified_ns,
          .changed_ns = inode.changed_ns,
          .wal_commit_end = wal_commit_end(inode.id),
          .target = target(inode.id),
          .attributes = attributes(inode.id)};
}

std::string InodeTable::target(InodeId id) const {
  return rare_field(targets_, id);
}

InodeTable::Attributes InodeTable::attributes(InodeId id) const {
  return rare_field(attributes_, id);
}

void InodeTable::set_attributes(InodeId id, const Attributes& attributes) {
  set_rare_field(attributes_, id, attributes);
}

std::vector<InodeId> InodeTable::with_attribute(const std::string& name) const {
  std::vector<InodeId> files;
  for (const auto& [id, attributes] : attributes_) {
    if (attributes.contains(name) && inodes_.at(id).names > 0) files.push_back(id);
  }
  return files;
}

std::uint64_t InodeTable::wal_commit_end(InodeId id) const {
  return rare_field(wal_commit_ends_, id);
}

void InodeTable::set_wal_commit_end(InodeId id, std::uint64_t end) {
  set_rare_field(wal_commit_ends_, id, end);
}

std::vector<InodeId> InodeTable::named_wal_files() const {
  std::vector<InodeId> files;
  for (const auto& [id, end] : wal_commit_ends_) {
    if (inodes_.at(id).names > 0) files.push_back(id);
  }
  return files;
}

}  // namespace quorate::volume
