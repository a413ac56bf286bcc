// What a volume consists of. A volume is a database that stores a directory tree as inodes, names
// and blocks (docs/internals/formats.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <string>
#include <variant>

namespace quorate::volume {

// The owner counts them up, and never uses one twice.
using InodeId = std::uint64_t;

inline constexpr InodeId kRootInode = 1;
inline constexpr std::size_t kBlockBytes = 8UL * 1024;
inline constexpr std::uint64_t kMaxFileBytes = 1ULL << 40;
inline constexpr std::size_t kMaxNameBytes = 255;
inline constexpr std::size_t kMaxTargetBytes = 4'095;
// Of one inode's extended attributes, with their names.
inline constexpr std::size_t kMaxAttributeBytes = 64UL * 1024;
// Stands for the user or group that runs the volume, whose number may differ between hosts.
inline constexpr std::uint32_t kRunningUser = std::numeric_limits<std::uint32_t>::max();

// A regular file, a directory or a symbolic link. Its links are counted from the names.
struct InodeRow {
  InodeId id = 0;
  // As st_mode. 0 removes the inode with all its blocks.
  std::uint32_t mode = 0;
  std::uint32_t user = kRunningUser;
  std::uint32_t group = kRunningUser;
  // 0 unless it is a regular file.
  std::uint64_t size = 0;
  // Since 1970.
  std::int64_t accessed_ns = 0;
  std::int64_t modified_ns = 0;
  std::int64_t changed_ns = 0;
  // In a WAL of SQLite with blank checksums, where its last commit frame ends; otherwise 0.
  std::uint64_t wal_commit_end = 0;
  // Of a symbolic link.
  std::string target = {};
  std::map<std::string, std::string> attributes = {};

  bool operator==(const InodeRow&) const = default;
};

struct NameRow {
  InodeId directory = 0;
  // Any bytes but '/' and NUL, and neither "." nor "..".
  std::string name;
  // 0 removes the name.
  InodeId inode = 0;

  bool operator==(const NameRow&) const = default;
};

struct BlockPlace {
  InodeId inode = 0;
  // From 0.
  std::uint32_t number = 0;

  auto operator<=>(const BlockPlace&) const = default;
};

// Replaces a whole block. Bytes that are missing at its end are zeros, as are missing blocks.
struct BlockRow {
  BlockPlace place;
  std::string bytes;

  bool operator==(const BlockRow&) const = default;
};

// Removes the blocks from `first` up to `end` that were written before it, at a constant cost.
struct CutRow {
  InodeId inode = 0;
  std::uint32_t first = 0;
  std::uint32_t end = std::numeric_limits<std::uint32_t>::max();

  bool operator==(const CutRow&) const = default;
};

inline constexpr std::size_t kMaxScriptBytes = 4 * kBlockBytes;

// Changes ranges of a block. Only commits have these: a reader gets the resulting BlockRow.
struct EditRow {
  BlockPlace place;
  // Of the result.
  std::uint64_t checksum = 0;
  // See edit_script.hpp.
  std::string script;
  bool operator==(const EditRow&) const = default;
};

using Change = std::variant<CutRow, BlockRow, InodeRow, NameRow, EditRow>;

// Ignores zeros at the end, and returns 0 for a block of zeros.
std::uint64_t block_checksum(std::string_view bytes);
// Returns at least the size of its encoding.
std::size_t change_bytes(const Change& change);

}  // namespace quorate::volume
