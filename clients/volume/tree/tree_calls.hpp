// The arguments and results of the calls on a VolumeTree.
#pragma once

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/byte_ranges.hpp"
#include "protocol/volumes/edit_script.hpp"
#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

// The most inodes, and the most names, that a host keeps in memory.
inline constexpr std::uint64_t kMaxFiles = 2'000'000;
// A longer write is cut short, so that it fits into a commit.
inline constexpr std::size_t kMaxWriteBytes = 1024UL * 1024;

// Of the extended attributes that a host leaves for its successor. No application sees them.
inline constexpr std::string_view kOwnAttributePrefix = "quorate.";

// The error is a positive errno.
template <typename T>
using OrErrno = std::expected<T, int>;

inline OrErrno<void> errno_unless(bool has_succeeded) {
  if (has_succeeded) return {};
  return std::unexpected(errno);
}

// What a host does once it has given up its tree.
enum class AfterFailure : std::uint8_t { exit, stand_by };

struct TreeOptions {
  // See LocalPatterns.
  std::vector<std::string> local_patterns = {};
  // What kRunningUser stands for. All calls use this host's numbers.
  std::uint32_t user = 0;
  std::uint32_t group = 0;
  std::uint64_t max_files = kMaxFiles;
};

struct NewInode {
  // As st_mode, with the type, and after the umask. A device gets EPERM.
  std::uint32_t mode = 0;
  // The caller's.
  std::uint32_t user = 0;
  std::uint32_t group = 0;
  // Of a symbolic link.
  std::string_view target = {};
};

struct StatusChange {
  // Only the permission bits count.
  std::optional<std::uint32_t> mode = {};
  std::optional<std::uint32_t> user = {};
  std::optional<std::uint32_t> group = {};
  std::optional<std::uint64_t> size = {};
  // Since 1970.
  std::optional<std::int64_t> accessed_ns = {};
  std::optional<std::int64_t> modified_ns = {};
};

// A guess that a range of a write resembles bytes that the volume has. A wrong one only makes the
// commit larger.
struct WriteHint {
  ByteRange range;
  // Of the range's first byte.
  FilePosition source = {};
};

// In the order of their ranges, which do not overlap, but may reach beyond the write.
using WriteHints = std::vector<WriteHint>;

// Of a few bytes, or of none. See VolumeTree::write().
struct SmallWrite {
  InodeId inode = 0;
  std::uint64_t offset = 0;
  std::string bytes = {};
  std::optional<std::uint64_t> wal_commit_end = {};
};

struct FileName {
  InodeId directory = 0;
  std::string name;
};

struct ListedName {
  // A NUL follows it.
  std::string_view name;
  InodeId inode = 0;
  std::uint32_t mode = 0;
  // Where a listing continues after this name, whatever is added or removed meanwhile.
  std::uint64_t next_offset = 0;
};

// Returns false to stop. It must not call the tree.
using NameVisitor = std::function<bool(const ListedName&)>;

}  // namespace quorate::volume
