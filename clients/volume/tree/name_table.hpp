// The names of all directories: by name, in the order of listings, and by inode. A listing goes
// from the newest name to the oldest, so it ends even if the reader keeps adding names.
//
// Threads: one at a time. A name keeps its address until it is erased.
#pragma once

#include <limits>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

enum class Locality : std::uint8_t {
  replicated,
  // It matches a pattern of --local.
  by_path,
  // It is a socket, a pipe or SQLite's -shm.
  by_kind,
};

struct TreeName {
  InodeId directory = 0;
  std::string name;
  InodeId inode = 0;
  Locality locality = Locality::replicated;
  // Unique, and higher for newer names. 0 asks for the next.
  std::uint64_t position = 0;
};

class NameTable {
 public:
  // Lower ones are left for "." and "..".
  static constexpr std::uint64_t kFirstPosition = 3;
  static constexpr std::uint64_t kEndPosition = std::numeric_limits<std::uint64_t>::max();

  std::size_t size() const { return by_name_.size(); }
  const TreeName* find(InodeId directory, std::string_view name) const;
  // These two return the newest name before the position, or null.
  const TreeName* newest_in(InodeId directory, std::uint64_t before = kEndPosition) const;
  const TreeName* newest_of(InodeId inode, std::uint64_t before = kEndPosition) const;

  // The name must be free.
  void add(TreeName name);
  void erase(const TreeName& name);
  void clear();

 private:
  struct ByName {
    using is_transparent = void;
    using Key = std::pair<InodeId, std::string_view>;
    static Key key(const Key& given) { return given; }
    static Key key(const TreeName& name) { return {name.directory, name.name}; }
    bool operator()(const auto& left, const auto& right) const { return key(left) < key(right); }
  };

  template <InodeId TreeName::* Field>
  struct ByPosition {
    bool operator()(const TreeName* left, const TreeName* right) const {
      if (left->*Field != right->*Field) return left->*Field < right->*Field;
      return left->position > right->position;
    }
  };

  std::set<TreeName, ByName> by_name_;
  std::set<const TreeName*, ByPosition<&TreeName::directory>> by_directory_;
  std::set<const TreeName*, ByPosition<&TreeName::inode>> by_inode_;
  std::uint64_t next_position_ = kFirstPosition;
};

}  // namespace quorate::volume
