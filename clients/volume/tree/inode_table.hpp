// The inodes in memory. What few of them have is kept apart, so that each stays small.
//
// Threads: one at a time. An inode keeps its address until it is erased.
#pragma once

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

// See InodeRow.
struct TreeInode {
  InodeId id = 0;
  std::uint64_t size = 0;
  std::int64_t accessed_ns = 0;
  std::int64_t modified_ns = 0;
  std::int64_t changed_ns = 0;
  // The kernel's.
  std::uint64_t references = 0;
  // 0 while a follower knows it only from names.
  std::uint32_t mode = 0;
  std::uint32_t user = kRunningUser;
  std::uint32_t group = kRunningUser;
  std::uint32_t names = 0;
  std::uint32_t replicated_names = 0;
  std::uint32_t subdirectories = 0;
  // The calls that are sending it ahead of its name.
  std::uint32_t stagings = 0;
  // Its changes are sent.
  bool is_replicated = false;
};

class InodeTable {
 public:
  using Attributes = std::map<std::string, std::string>;

  std::size_t size() const { return inodes_.size(); }
  TreeInode* find(InodeId id);
  TreeInode& at(InodeId id) { return inodes_.at(id); }
  TreeInode& find_or_add(InodeId id);
  void erase(InodeId id);

  TreeInode& assign(const InodeRow& row);
  InodeRow row_of(const TreeInode& inode) const;

  std::string target(InodeId id) const;
  const std::map<InodeId, std::string>& targets() const { return targets_; }
  Attributes attributes(InodeId id) const;
  void set_attributes(InodeId id, const Attributes& attributes);
  std::vector<InodeId> with_attribute(const std::string& name) const;
  std::uint64_t wal_commit_end(InodeId id) const;
  void set_wal_commit_end(InodeId id, std::uint64_t end);
  std::vector<InodeId> named_wal_files() const;

 private:
  std::unordered_map<InodeId, TreeInode> inodes_;
  std::map<InodeId, std::string> targets_;
  std::map<InodeId, Attributes> attributes_;
  std::map<InodeId, std::uint64_t> wal_commit_ends_;
};

}  // namespace quorate::volume
