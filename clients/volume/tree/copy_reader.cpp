#include "clients/volume/tree/copy_reader.hpp"

#include <deque>

namespace quorate::volume {

OrErrno<struct stat> CopyReader::status_at(const std::filesystem::path& path) {
  constexpr int kMaxLinksInPath = 40;
  std::deque<std::filesystem::path> rest(path.begin(), path.end());
  std::vector<InodeId> reached{kRootInode};
  for (int links = 0; !rest.empty();) {
    const std::string name = rest.front();
    rest.pop_front();
    if (name.empty() || name == ".") continue;
    if (name == ".." && reached.size() > 1) {
      reached.pop_back();
      continue;
    }
    if (name == ".." || name == "/") return std::unexpected(EXDEV);
    const OrErrno<struct stat> found = find(reached.back(), name);
    if (!found) return found;
    if (!S_ISLNK(found->st_mode)) {
      reached.push_back(found->st_ino);
      continue;
    }
    const OrErrno<std::filesystem::path> target = read_link(found->st_ino);
    if (!target || ++links > kMaxLinksInPath) return std::unexpected(ELOOP);
    rest.insert(rest.begin(), target->begin(), target->end());
  }
  return status(reached.back());
}

OrErrno<std::string> CopyReader::read_file(const std::filesystem::path& path,
                                           std::size_t max_bytes) {
  const OrErrno<struct stat> file = status_at(path);
  if (!file && file.error() != ENOENT) return std::unexpected(file.error());
  const auto size = static_cast<std::size_t>(file ? file->st_size : 0);
  if (size > max_bytes) return std::unexpected(EFBIG);
  return size == 0 ? std::string() : read(file->st_ino, 0, size);
}

OrErrno<std::vector<std::string>> TreeReader::names(InodeId directory) {
  std::vector<std::string> all;
  const OrErrno<void> listed = tree_.list(directory, 0, [&all](const ListedName& each) {
    if (each.name != "." && each.name != "..") all.emplace_back(each.name);
    return true;
  });
  if (!listed) return std::unexpected(listed.error());
  return all;
}

}  // namespace quorate::volume
