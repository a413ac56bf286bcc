// The files of a cache, which are named by inode number alone, behind a bounded pool of
// descriptors. They are never flushed.
//
// Threads: one at a time.
#pragma once

#include <list>
#include <unordered_map>
#include <utility>

#include "base/files/file.hpp"
#include "clients/volume/tree/volume_cache.hpp"
#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

class CacheFiles {
 public:
  static constexpr std::size_t kMaxOpenFiles = 128;

  explicit CacheFiles(VolumeCache cache) : cache_(std::move(cache)), directory_(cache_.files()) {}

  const std::filesystem::path& directory() const { return directory_; }
  CachePace& pace() const { return *cache_.pace; }
  std::filesystem::path path_of(InodeId inode) const { return directory_ / std::to_string(inode); }

  // Creates a missing file. The result lasts until the next call. If it is null, errno says why.
  const File* open(InodeId inode);
  void remove(InodeId inode);

 private:
  using Pool = std::list<std::pair<InodeId, File>>;

  void close(InodeId inode);

  VolumeCache cache_;
  std::filesystem::path directory_;
  // The most recently used is first.
  Pool pool_;
  std::unordered_map<InodeId, Pool::iterator> open_;
};

}  // namespace quorate::volume
