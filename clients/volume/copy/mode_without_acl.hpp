// Reduces an access ACL, which a volume cannot store, to permission bits.
#pragma once

#include <endian.h>
#include <linux/limits.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <string>

namespace quorate::volume {

// Returns a mode that lets in nobody whom the ACL kept out. With an ACL, the group's bits are only
// its mask. Without it, a named user or group falls back on the bits of the group or of others.
inline mode_t mode_without_acl(const std::string& path, mode_t mode) {
  constexpr mode_t kSharedBits = S_IRWXG | S_IRWXO;
  std::array<char, XATTR_SIZE_MAX> acl;
  const ssize_t size = ::lgetxattr(path.c_str(), "system.posix_acl_access", acl.data(), acl.size());
  if (size < 0) return errno == ENODATA || errno == ENOTSUP ? mode : mode & ~kSharedBits;
  const mode_t mask = (mode & S_IRWXG) >> 3U;
  mode_t group = mask;
  mode_t others = mode & S_IRWXO;
  posix_acl_xattr_entry entry{};
  for (std::size_t at = sizeof(posix_acl_xattr_header);
       at + sizeof(entry) <= static_cast<std::size_t>(size); at += sizeof(entry)) {
    std::memcpy(&entry, acl.data() + at, sizeof(entry));
    const int tag = le16toh(entry.e_tag);
    const mode_t granted = le16toh(entry.e_perm) & mask;
    if (tag == ACL_USER || tag == ACL_GROUP_OBJ) group &= granted;
    if (tag == ACL_USER || tag == ACL_GROUP) others &= granted;
  }
  return (mode & ~kSharedBits) | (group << 3U) | others;
}

}  // namespace quorate::volume
