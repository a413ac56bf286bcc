#include "clients/volume/copy/source_tree.hpp"

#include <linux/magic.h>
#include <spdlog/spdlog.h>
#include <sys/vfs.h>
#include <sys/xattr.h>

#include <cerrno>
#include <csignal>
#include <map>

#include "base/files/file.hpp"
#include "base/util/whole_number.hpp"
#include "clients/volume/copy/originals.hpp"
#include "clients/volume/tree/tree_calls.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

class SourceScanner {
 public:
  explicit SourceScanner(SourceTree& tree) : tree_(tree) {}

  Result<void> add(std::string path, std::size_t parent) {
    SourceFile file{.path = std::move(path), .parent = parent, .first_link = tree_.files.size()};
    if (::lstat(file.path.c_str(), &file.status) != 0)
      return file_error("read", escaped_name(file.path));
    const mode_t mode = file.status.st_mode;
    if (!tree_.files.empty() && is_mount_root(file.path))
      return file.refusal("is a mount point. Unmount it before the import.");
    if (S_ISCHR(mode) || S_ISBLK(mode))
      return file.refusal("is a device, which a volume cannot hold. Move it away.");
    if (S_ISSOCK(mode) || S_ISFIFO(mode)) {
      warn(file, "is a socket or a pipe, and is not imported.");
      return {};
    }
    const auto size = static_cast<std::uint64_t>(file.status.st_size);
    if (size > kMaxFileBytes) return file.refusal("is larger than a volume's files can be.");
    if (tree_.files.size() >= kMaxFiles)
      return tree_.files.front().refusal("has more files than a volume can hold.");
    if (::lgetxattr(file.path.c_str(), "system.posix_acl_access", nullptr, 0) > 0)
      warn(file, "has an ACL, which is not imported. Some users may lose their access.");
    if (!S_ISDIR(mode) && file.status.st_nlink > 1) {
      const std::pair inode(file.status.st_dev, file.status.st_ino);
      file.first_link = first_links_.try_emplace(inode, file.first_link).first->second;
    }
    if (S_ISREG(mode) && file.first_link == tree_.files.size()) tree_.bytes += size;
    tree_.files.push_back(std::move(file));
    return {};
  }

 private:
  static constexpr std::size_t kMaxWarnings = 100;

  void warn(const SourceFile& file, const std::string& rest) {
    if (++warnings_ <= kMaxWarnings) spdlog::warn("{} {}", escaped_name(file.path), rest);
    if (warnings_ == kMaxWarnings + 1) spdlog::warn("Further warnings are not shown.");
  }

  SourceTree& tree_;
  std::map<std::pair<dev_t, ino_t>, std::size_t> first_links_;
  std::size_t warnings_ = 0;
};

// It reads the links and does not follow them, since one may lead into a dead mount.
Result<void> check_visible_processes(const std::string& directory) {
  const std::vector<std::string> none;
  for (const std::string& process : names_in("/proc").value_or(none)) {
    if (!whole_number<pid_t>(process)) continue;
    const std::filesystem::path descriptors = "/proc/" + process + "/fd";
    for (const std::string& descriptor : names_in(descriptors).value_or(none)) {
      std::error_code ignored;
      const SourceFile file{.path =
                                std::filesystem::read_symlink(descriptors / descriptor, ignored)};
      if (file.path.starts_with(directory + "/") &&
          std::filesystem::is_regular_file(file.path, ignored))
        return file.refusal("is in use by process " + process + ". Stop it before the import.");
    }
  }
  return {};
}

// Locks and leases also tell of mappings, and of processes in other containers.
bool is_open_elsewhere(const File& file) {
  struct flock lock{};
  lock.l_type = F_WRLCK;
  if (::fcntl(file.descriptor(), F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK) return true;
  // A network file system refuses leases for other reasons too.
  struct statfs system{};
  if (::fstatfs(file.descriptor(), &system) != 0) return false;
  if (system.f_type != EXT4_SUPER_MAGIC && system.f_type != XFS_SUPER_MAGIC &&
      system.f_type != BTRFS_SUPER_MAGIC && system.f_type != TMPFS_MAGIC &&
      system.f_type != OVERLAYFS_SUPER_MAGIC)
    return false;
  // Breaking the lease would otherwise send SIGIO, which ends this process.
  return ::fcntl(file.descriptor(), F_SETSIG, SIGURG) == 0 &&
         ::fcntl(file.descriptor(), F_SETLEASE, F_WRLCK) != 0 && errno == EAGAIN;
}

}  // namespace

Result<SourceTree> SourceTree::scan(const std::filesystem::path& directory) {
  SourceTree tree;
  SourceScanner scanner(tree);
  if (auto added = scanner.add(directory, 0); !added) return fail(added);
  for (std::size_t i = 0; i < tree.files.size(); ++i) {
    if (!S_ISDIR(tree.files[i].status.st_mode)) continue;
    const std::filesystem::path path = tree.files[i].path;
    const Result<std::vector<std::string>> names = i == 0 ? original_names(path) : names_in(path);
    if (!names) return fail(names);
    for (const std::string& name : *names) {
      if (auto added = scanner.add(path / name, i); !added) return fail(added);
    }
  }
  return tree;
}

Result<void> SourceTree::check_at_rest() const {
  if (auto unused = check_visible_processes(files.front().path); !unused) return unused;
  for (const SourceFile& each : files) {
    struct stat now{};
    if (::lstat(each.path.c_str(), &now) != 0 || !each.is_unchanged(now)) return each.changed();
    if (!S_ISREG(now.st_mode)) continue;
    const File file(each.path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    if (!file.is_open()) return file_error("read", escaped_name(each.path));
    if (is_open_elsewhere(file))
      return each.refusal("is in use. Stop the application before the import.");
  }
  return {};
}

}  // namespace quorate::volume
