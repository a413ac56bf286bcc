#include "clients/volume/copy/tree_saving.hpp"

#include <sys/xattr.h>

#include <array>
#include <cerrno>
#include <ranges>
#include <set>

#include "clients/cpp/whole_write.hpp"
#include "clients/volume/copy/tree_listing.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

// Each level takes a descriptor.
constexpr std::size_t kMaxSavedDepth = 900;
constexpr std::uint64_t kSavedChunkBytes = 32 * kBlockBytes;

// Opens a name in that very directory, wherever it is by now.
File open_below(const File& directory, const std::string& name, int flags) {
  return {"/proc/self/fd/" + std::to_string(directory.descriptor()) + "/" + name,
          flags | O_NOFOLLOW};
}

class TreeSaver {
 public:
  TreeSaver(VolumeTree& tree, const SavingTarget& target) : tree_(tree), target_(target) {}

  // After a failure, it names the file.
  const std::string& path() const { return path_; }

  OrErrno<void> save_children(InodeId inode, const File& directory, std::size_t depth) {
    if (depth > kMaxSavedDepth) return std::unexpected(ENAMETOOLONG);
    const OrErrno<std::vector<NameRow>> children = children_in(tree_, inode);
    if (!children) return std::unexpected(children.error());
    const std::size_t length = path_.size();
    for (const NameRow& child : *children) {
      path_.append("/").append(child.name);
      if (target_.paths.includes(path_)) {
        if (auto saved = save(child, directory, depth); !saved) return saved;
      }
      path_.resize(length);
      target_.progress.add_file();
    }
    return {};
  }

 private:
  OrErrno<void> save(const NameRow& row, const File& directory, std::size_t depth) {
    if (target_.is_cancelled) return std::unexpected(ECANCELED);
    if (row.name.empty() || row.name.contains('/') || row.name.contains('\0'))
      return std::unexpected(EINVAL);
    const OrErrno<struct stat> status = tree_.status(row.inode);
    if (!status) return std::unexpected(status.error());
    if (!S_ISDIR(status->st_mode)) {
      if (auto saved = save_leaf(row, *status, directory); !saved) return saved;
      return target_.frees_space ? tree_.unlink(row.directory, row.name) : OrErrno<void>();
    }
    if (!seen_.insert(row.inode).second) return std::unexpected(ELOOP);
    if (::mkdirat(directory.descriptor(), row.name.c_str(), S_IRWXU) != 0)
      return std::unexpected(errno);
    const File made = open_below(directory, row.name, O_RDONLY | O_DIRECTORY);
    if (!made.is_open()) return std::unexpected(errno);
    if (auto saved = save_children(row.inode, made, depth + 1); !saved) return saved;
    return save_status(tree_, *status, made);
  }

  OrErrno<void> save_leaf(const NameRow& row, const struct stat& status, const File& directory) {
    const std::string number = std::to_string(row.inode);
    const int links = target_.links.descriptor();
    const int parent = directory.descriptor();
    if (seen_.contains(row.inode))
      return errno_unless(::linkat(links, number.c_str(), parent, row.name.c_str(), 0) == 0);
    const OrErrno<void> saved = S_ISLNK(status.st_mode) ? save_link(row, status, parent)
                                                        : save_file(row, status, directory);
    if (!saved || status.st_nlink < 2) return saved;
    seen_.insert(row.inode);
    return errno_unless(::linkat(parent, row.name.c_str(), links, number.c_str(), 0) == 0);
  }

  OrErrno<void> save_link(const NameRow& row, const struct stat& status, int parent) {
    const OrErrno<std::string> target = tree_.read_link(row.inode);
    if (!target) return std::unexpected(target.error());
    const char* const name = row.name.c_str();
    const std::array times{status.st_atim, status.st_mtim};
    return errno_unless(::symlinkat(target->c_str(), parent, name) == 0 &&
                        (::geteuid() != 0 || ::fchownat(parent, name, status.st_uid, status.st_gid,
                                                        AT_SYMLINK_NOFOLLOW) == 0) &&
                        ::utimensat(parent, name, times.data(), AT_SYMLINK_NOFOLLOW) == 0);
  }

  OrErrno<void> save_file(const NameRow& row, const struct stat& status, const File& directory) {
    const File file = open_below(directory, row.name, O_WRONLY | O_CREAT | O_EXCL);
    if (!file.is_open()) return std::unexpected(errno);
    for (std::uint64_t at = 0; at < static_cast<std::uint64_t>(status.st_size);) {
      const OrErrno<std::uint64_t> begin = tree_.seek(row.inode, at, SEEK_DATA);
      if (!begin && begin.error() == ENXIO) break;
      const OrErrno<std::uint64_t> end = begin ? tree_.seek(row.inode, *begin, SEEK_HOLE) : begin;
      if (!end) return std::unexpected(end.error());
      if (auto saved = save_range(row.inode, file, *begin, *end); !saved) return saved;
      at = *end;
    }
    if (::ftruncate(file.descriptor(), status.st_size) != 0) return std::unexpected(errno);
    return save_status(tree_, status, file);
  }

  OrErrno<void> save_range(InodeId inode, const File& file, std::uint64_t at, std::uint64_t end) {
    if (::lseek(file.descriptor(), static_cast<off_t>(at), SEEK_SET) < 0)
      return std::unexpected(errno);
    for (; at < end; at += kSavedChunkBytes) {
      if (target_.is_cancelled) return std::unexpected(ECANCELED);
      const auto bytes = tree_.read(inode, at, std::min(kSavedChunkBytes, end - at));
      if (!bytes) return std::unexpected(bytes.error());
      if (!write_whole(file, *bytes)) return std::unexpected(errno);
      target_.progress.add_bytes(bytes->size());
    }
    return {};
  }

  VolumeTree& tree_;
  const SavingTarget& target_;
  std::string path_;
  // The directories, and the files with several names.
  std::set<InodeId> seen_{kRootInode};
};

}  // namespace

Result<void> save_tree(VolumeTree& tree, const SavingTarget& target) {
  TreeSaver saver(tree, target);
  const OrErrno<void> saved = saver.save_children(kRootInode, target.directory, 0);
  if (saved) return {};
  errno = saved.error();
  return file_error("export", "." + escaped_name(saver.path()));
}

OrErrno<void> save_status(VolumeTree& tree, const struct stat& status, const File& file) {
  const int descriptor = file.descriptor();
  const OrErrno<std::string> names = tree.attribute_names(status.st_ino);
  if (!names) return std::unexpected(names.error());
  for (const auto part : std::views::split(*names, '\0')) {
    const std::string name(part.begin(), part.end());
    // The others grant privileges or access.
    if (!name.starts_with("user.")) continue;
    const OrErrno<std::string> value = tree.attribute(status.st_ino, name);
    if (!value) return std::unexpected(value.error());
    if (::fsetxattr(descriptor, name.c_str(), value->data(), value->size(), 0) != 0)
      return std::unexpected(errno);
  }
  const bool is_root = ::geteuid() == 0;
  // A program must not gain the privileges of a user who has not written it.
  const bool keeps_bits = S_ISDIR(status.st_mode);
  const mode_t mode = status.st_mode & (keeps_bits ? ALLPERMS : ACCESSPERMS | S_ISVTX);
  const std::array times{status.st_atim, status.st_mtim};
  return errno_unless((!is_root || ::fchown(descriptor, status.st_uid, status.st_gid) == 0) &&
                      ::fchmod(descriptor, mode) == 0 && ::futimens(descriptor, times.data()) == 0);
}

}  // namespace quorate::volume
