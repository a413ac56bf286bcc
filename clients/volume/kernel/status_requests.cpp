// The kernel's requests about modes, owners, sizes, times and extended attributes.
#include <algorithm>
#include <limits>

#include "clients/volume/kernel/kernel_requests.hpp"

namespace quorate::volume {
namespace {

// As on other file systems, a time that cannot be stored becomes the nearest that can.
std::int64_t stored_time_ns(timespec time, bool is_now) {
  constexpr std::int64_t kPerSecond = 1'000'000'000;
  constexpr std::int64_t kLastSecond = std::numeric_limits<std::int64_t>::max() / kPerSecond - 1;
  if (is_now) ::clock_gettime(CLOCK_REALTIME, &time);
  return std::clamp<std::int64_t>(time.tv_sec, -kLastSecond, kLastSecond) * kPerSecond +
         time.tv_nsec;
}

StatusChange requested_change(const struct stat& wanted, int fields) {
  const auto has = [fields](int field) { return (fields & field) != 0; };
  StatusChange change;
  if (has(FUSE_SET_ATTR_MODE)) change.mode = wanted.st_mode;
  if (has(FUSE_SET_ATTR_UID)) change.user = wanted.st_uid;
  if (has(FUSE_SET_ATTR_GID)) change.group = wanted.st_gid;
  if (has(FUSE_SET_ATTR_SIZE)) change.size = wanted.st_size;
  if (has(FUSE_SET_ATTR_ATIME))
    change.accessed_ns = stored_time_ns(wanted.st_atim, has(FUSE_SET_ATTR_ATIME_NOW));
  if (has(FUSE_SET_ATTR_MTIME))
    change.modified_ns = stored_time_ns(wanted.st_mtim, has(FUSE_SET_ATTR_MTIME_NOW));
  return change;
}

// Before a write that clears the set-id bits, the kernel asks for a change of nothing.
bool clears_set_id(const StatusChange& change, uid_t caller) {
  if (change.mode) return false;
  if (change.size) return caller != 0;
  return change.user || change.group || (!change.accessed_ns && !change.modified_ns);
}

void reply_with_status(fuse_req_t request, OrErrno<struct stat> status) {
  if (!accept_outcome(request, status)) return;
  const double seconds = complete_status(request, *status);
  fuse_reply_attr(request, &*status, calls_of(request).is_retired() ? 0 : seconds);
}

void serve_setattr(fuse_req_t request, fuse_ino_t inode, struct stat* wanted, int fields,
                   fuse_file_info*) {
  StatusChange change = requested_change(*wanted, fields);
  if (clears_set_id(change, fuse_req_ctx(request)->uid)) {
    const OrErrno<struct stat> status = tree_of(request).status(inode);
    if (!accept_outcome(request, status)) return;
    const mode_t mode = status->st_mode;
    const mode_t set_id = (mode & S_IXGRP) != 0 ? S_ISUID | S_ISGID : S_ISUID;
    if (!S_ISDIR(mode) && (mode & set_id) != 0) change.mode = mode & ~set_id;
  }
  const auto in_tree = [&] { return calls_of(request).change_status(inode, change); };
  const auto resize = [&](const BackingFile& backing) { return backing.resize(*change.size); };
  reply_with_status(
      request, change.size ? passed_files_of(request).change(inode, in_tree, resize) : in_tree());
}

// An ACL would be stored but not enforced, and `cp -p` would set it instead of the mode.
OrErrno<void> check_attribute_kind(std::string_view name) {
  if (name.starts_with("user.") || name.starts_with("trusted.") || name.starts_with("security."))
    return {};
  return std::unexpected(EOPNOTSUPP);
}

void reply_within(fuse_req_t request, std::size_t room, const OrErrno<std::string>& bytes) {
  if (!accept_outcome(request, bytes)) return;
  if (room == 0) {
    fuse_reply_xattr(request, bytes->size());
  } else if (room < bytes->size()) {
    fuse_reply_err(request, ERANGE);
  } else {
    fuse_reply_buf(request, bytes->data(), bytes->size());
  }
}

}  // namespace

void add_status_requests(fuse_lowlevel_ops& operations) {
  operations.setattr = serve_setattr;
  operations.getattr = [](fuse_req_t request, fuse_ino_t inode, fuse_file_info*) {
    reply_with_status(request, tree_of(request).status(inode));
  };
  operations.statfs = [](fuse_req_t request, fuse_ino_t) {
    const OrErrno<struct statvfs> space = tree_of(request).space();
    if (accept_outcome(request, space)) fuse_reply_statfs(request, &*space);
  };
  operations.listxattr = [](fuse_req_t request, fuse_ino_t inode, std::size_t room) {
    reply_within(request, room, tree_of(request).attribute_names(inode));
  };
  operations.getxattr = [](fuse_req_t request, fuse_ino_t inode, const char* name,
                           std::size_t room) {
    if (accept_outcome(request, check_attribute_kind(name)))
      reply_within(request, room, tree_of(request).attribute(inode, name));
  };
  operations.setxattr = [](fuse_req_t request, fuse_ino_t inode, const char* name,
                           const char* value, std::size_t size, int flags) {
    if (accept_outcome(request, check_attribute_kind(name)))
      reply_done(request, calls_of(request).set_attribute(inode, name, {value, size}, flags));
  };
  operations.removexattr = [](fuse_req_t request, fuse_ino_t inode, const char* name) {
    if (accept_outcome(request, check_attribute_kind(name)))
      reply_done(request, calls_of(request).remove_attribute(inode, name));
  };
}

}  // namespace quorate::volume
