#include "clients/volume/tree/inode_status.hpp"

#include <sys/xattr.h>

#include "clients/volume/tree/file_contents.hpp"

namespace quorate::volume {
namespace {

// SQLite and stdio size their buffers by it.
constexpr int kReportedBlockBytes = 4'096;

timespec inode_timespec(std::int64_t time_ns) {
  constexpr std::int64_t second_ns = 1'000'000'000;
  const std::int64_t rest_ns = time_ns % second_ns;
  if (rest_ns < 0) return {.tv_sec = time_ns / second_ns - 1, .tv_nsec = rest_ns + second_ns};
  return {.tv_sec = time_ns / second_ns, .tv_nsec = rest_ns};
}

}  // namespace

struct stat InodeStatus::get() const {
  struct stat status = {};
  status.st_ino = inode_.id;
  status.st_mode = inode_.mode;
  status.st_nlink = inode_.names;
  status.st_uid = inode_.user == kRunningUser ? tree_.options().user : inode_.user;
  status.st_gid = inode_.group == kRunningUser ? tree_.options().group : inode_.group;
  status.st_size = static_cast<off_t>(S_ISLNK(inode_.mode) ? tree_.inodes().target(inode_.id).size()
                                                           : inode_.size);
  if (S_ISDIR(inode_.mode) && inode_.is_replicated) {
    status.st_nlink = 2 + inode_.subdirectories;
    status.st_size = kReportedBlockBytes;
  }
  status.st_blksize = kReportedBlockBytes;
  status.st_blocks = static_cast<blkcnt_t>(
      start_of_block(tree_.blocks().checksums().count(inode_.id)) / S_BLKSIZE);
  status.st_atim = inode_timespec(inode_.accessed_ns);
  status.st_mtim = inode_timespec(inode_.modified_ns);
  status.st_ctim = inode_timespec(inode_.changed_ns);
  return status;
}

OrObstacle<struct stat> InodeStatus::change(const StatusChange& wanted) {
  if (!has_room()) return blocked_by(Obstacle::Kind::no_room);
  if (wanted.size) {
    const OrObstacle<void> resized = FileContents(tree_, inode_).resize(*wanted.size);
    if (!resized) return blocked_by(resized);
  }
  if (wanted.mode) inode_.mode = (inode_.mode & S_IFMT) | (*wanted.mode & ALLPERMS);
  if (wanted.user) inode_.user = portable_owner(*wanted.user, tree_.options().user);
  if (wanted.group) inode_.group = portable_owner(*wanted.group, tree_.options().group);
  if (wanted.accessed_ns) inode_.accessed_ns = *wanted.accessed_ns;
  if (wanted.modified_ns) inode_.modified_ns = *wanted.modified_ns;
  tree_.mark_changed(inode_);
  return get();
}

OrObstacle<std::string> InodeStatus::attribute(const std::string& name) const {
  auto found = tree_.inodes().attributes(inode_.id).extract(name);
  if (!found) return refuse_with(ENODATA);
  return std::move(found.mapped());
}

std::string InodeStatus::attribute_names() const {
  std::string names;
  for (const auto& [name, value] : tree_.inodes().attributes(inode_.id)) {
    if (!name.starts_with(kOwnAttributePrefix)) names.append(name).push_back('\0');
  }
  return names;
}

OrObstacle<void> InodeStatus::set_attribute(const std::string& name,
                                            std::optional<std::string_view> value, int flags) {
  if (name.empty() || name.size() > kMaxNameBytes || name.contains('\0'))
    return refuse_with(ERANGE);
  // Nothing would enforce an access control list.
  if (name.starts_with("system.")) return refuse_with(EOPNOTSUPP);
  InodeTable::Attributes attributes = tree_.inodes().attributes(inode_.id);
  const bool existed = attributes.erase(name) > 0;
  if (existed && (flags & XATTR_CREATE) != 0) return refuse_with(EEXIST);
  if (!existed && (!value || (flags & XATTR_REPLACE) != 0)) return refuse_with(ENODATA);
  if (value) attributes.emplace(name, *value);
  std::size_t bytes = 0;
  for (const auto& [key, text] : attributes) bytes += key.size() + text.size();
  if (value && (bytes > kMaxAttributeBytes || attributes.size() > kMaxAttributes))
    return refuse_with(ENOSPC);
  if (!has_room()) return blocked_by(Obstacle::Kind::no_room);
  tree_.inodes().set_attributes(inode_.id, attributes);
  tree_.mark_changed(inode_);
  return {};
}

}  // namespace quorate::volume
