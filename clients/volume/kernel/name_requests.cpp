// The kernel's requests about names and directories.
#include <string>

#include "clients/volume/kernel/kernel_requests.hpp"

namespace quorate::volume {
namespace {

void reply_named(fuse_req_t request, const OrErrno<struct stat>& status) {
  if (!accept_outcome(request, status)) return;
  const fuse_entry_param entry = kernel_entry_of(request, *status);
  fuse_reply_entry(request, &entry);
}

void serve_lookup(fuse_req_t request, fuse_ino_t directory, const char* name) {
  OrErrno<struct stat> status = tree_of(request).lookup(directory, name);
  // With the inode 0, the kernel remembers that the name is missing, as a journal's mostly is.
  if (!status && status.error() == ENOENT) status.emplace();
  reply_named(request, status);
}

void serve_mknod(fuse_req_t request, fuse_ino_t directory, const char* name, mode_t mode, dev_t) {
  reply_named(request, calls_of(request).create(directory, name, callers_inode(request, mode)));
}

void serve_symlink(fuse_req_t request, const char* target, fuse_ino_t directory, const char* name) {
  const NewInode wanted = callers_inode(request, S_IFLNK | ACCESSPERMS, target);
  reply_named(request, calls_of(request).create(directory, name, wanted));
}

void serve_readdir(fuse_req_t request, fuse_ino_t directory, std::size_t size, off_t offset,
                   fuse_file_info*) {
  std::string entries(size, '\0');
  std::size_t used = 0;
  const OrErrno<void> listed =
      tree_of(request).list(directory, offset, [&](const ListedName& each) {
        struct stat status = {};
        status.st_ino = each.inode;
        status.st_mode = each.mode;
        const std::string name(each.name);
        const std::size_t needed =
            fuse_add_direntry(request, entries.data() + used, size - used, name.c_str(), &status,
                              static_cast<off_t>(each.next_offset));
        if (needed > size - used) return false;
        used += needed;
        return true;
      });
  if (accept_outcome(request, listed)) fuse_reply_buf(request, entries.data(), used);
}

}  // namespace

void add_name_requests(fuse_lowlevel_ops& operations) {
  operations.lookup = serve_lookup;
  operations.mknod = serve_mknod;
  operations.symlink = serve_symlink;
  operations.readdir = serve_readdir;
  operations.forget = [](fuse_req_t request, fuse_ino_t inode, std::uint64_t references) {
    tree_of(request).forget(inode, references);
    fuse_reply_none(request);
  };
  operations.mkdir = [](fuse_req_t request, fuse_ino_t directory, const char* name, mode_t mode) {
    serve_mknod(request, directory, name, S_IFDIR | mode, 0);
  };
  operations.link = [](fuse_req_t request, fuse_ino_t inode, fuse_ino_t directory,
                       const char* name) {
    reply_named(request, calls_of(request).link(inode, directory, name));
  };
  operations.unlink = [](fuse_req_t request, fuse_ino_t directory, const char* name) {
    reply_done(request, calls_of(request).unlink(directory, name));
  };
  operations.rmdir = [](fuse_req_t request, fuse_ino_t directory, const char* name) {
    reply_done(request, calls_of(request).remove_directory(directory, name));
  };
  operations.rename = [](fuse_req_t request, fuse_ino_t directory, const char* name,
                         fuse_ino_t new_directory, const char* new_name, unsigned flags) {
    reply_done(request, calls_of(request).rename(directory, name, new_directory, new_name, flags));
  };
  operations.readlink = [](fuse_req_t request, fuse_ino_t inode) {
    const OrErrno<std::string> target = tree_of(request).read_link(inode);
    if (accept_outcome(request, target)) fuse_reply_readlink(request, target->c_str());
  };
}

}  // namespace quorate::volume
