#include "clients/volume/tree/cache_files.hpp"

#include <cerrno>

namespace quorate::volume {

const File* CacheFiles::open(InodeId inode) {
  if (const auto found = open_.find(inode); found != open_.end()) {
    pool_.splice(pool_.begin(), pool_, found->second);
    return &pool_.front().second;
  }
  if (pool_.size() == kMaxOpenFiles) close(pool_.back().first);
  while (true) {
    File file(path_of(inode), O_RDWR | O_CREAT | O_NOFOLLOW);
    if (file.is_open()) {
      open_[inode] = pool_.emplace(pool_.begin(), inode, std::move(file));
      return &pool_.front().second;
    }
    if ((errno != EMFILE && errno != ENFILE) || pool_.empty()) return nullptr;
    close(pool_.back().first);
  }
}

void CacheFiles::remove(InodeId inode) {
  close(inode);
  ::unlink(path_of(inode).c_str());
}

void CacheFiles::close(InodeId inode) {
  if (const auto entry = open_.extract(inode)) pool_.erase(entry.mapped());
}

}  // namespace quorate::volume
