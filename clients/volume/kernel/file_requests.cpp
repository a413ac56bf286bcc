// The kernel's requests about open files.
#include <memory>

#include "clients/volume/kernel/kernel_features.hpp"
#include "clients/volume/kernel/kernel_requests.hpp"

namespace quorate::volume {
namespace {

FileHandle& handle_in(const fuse_file_info* info) {
  return fuse::behind_handle<FileHandle>(info);
}

void attach_handle(fuse_req_t request, InodeId inode, fuse_file_info& info, bool is_new) {
  info.fh =
      reinterpret_cast<std::uint64_t>(calls_of(request).open(inode, info.flags, is_new).release());
  route_next_reply(passed_files_of(request).open(handle_in(&info), fuse_req_ctx(request)->pid));
  info.keep_cache = 1;
  if (!is_new && (info.flags & O_ACCMODE) == O_RDONLY) info.noflush = 1;
}

void serve_create(fuse_req_t request, fuse_ino_t directory, const char* name, mode_t mode,
                  fuse_file_info* info) {
  const OrErrno<struct stat> made =
      calls_of(request).create_to_open(directory, name, callers_inode(request, mode));
  if (!accept_outcome(request, made)) return;
  attach_handle(request, made->st_ino, *info, true);
  const fuse_entry_param entry = kernel_entry_of(request, *made);
  fuse_reply_create(request, &entry, info);
}

void serve_write(fuse_req_t request, fuse_ino_t inode, const char* bytes, std::size_t size,
                 off_t offset, fuse_file_info* info) {
  VolumeCalls& calls = calls_of(request);
  OrErrno<std::size_t> stored;
  const auto in_tree = [&] {
    return stored = info->writepage != 0 ? calls.write_back(handle_in(info), offset, {bytes, size})
                                         : calls.write(handle_in(info), offset, {bytes, size});
  };
  const OrErrno<std::size_t> written = passed_files_of(request).change(
      inode, in_tree,
      [&](const BackingFile& backing) { return backing.write(offset, {bytes, *stored}); });
  if (accept_outcome(request, written)) fuse_reply_write(request, *written);
}

void serve_read(fuse_req_t request, fuse_ino_t inode, std::size_t size, off_t offset,
                fuse_file_info*) {
  const std::shared_ptr<const BackingFile> backing = passed_files_of(request).backing_of(inode);
  // As on a dead mount. SQLite would take EIO for corruption.
  const OrErrno<std::string> bytes = calls_of(request).is_retired() ? std::unexpected(ENOTCONN)
                                     : backing                      ? backing->read(offset, size)
                                               : tree_of(request).read(inode, offset, size);
  if (accept_outcome(request, bytes)) fuse_reply_buf(request, bytes->data(), bytes->size());
}

void serve_fallocate(fuse_req_t request, fuse_ino_t inode, int mode, off_t offset, off_t size,
                     fuse_file_info* info) {
  const auto in_tree = [&] {
    return calls_of(request).allocate(handle_in(info), mode, offset, size);
  };
  const auto repeat = [&](const BackingFile& backing) {
    return backing.allocate(mode, offset, size);
  };
  reply_done(request, passed_files_of(request).change(inode, in_tree, repeat));
}

OrErrno<std::uint64_t> seek_in_file(fuse_req_t request, InodeId inode, std::uint64_t offset,
                                    int whence) {
  const std::shared_ptr<const BackingFile> backing = passed_files_of(request).backing_of(inode);
  if (!backing) return calls_of(request).seek(inode, offset, whence);
  const OrErrno<std::uint64_t> size = backing->size();
  return size ? seek_without_holes(*size, offset, whence) : size;
}

void serve_fsync(fuse_req_t request, fuse_ino_t inode, int, fuse_file_info*) {
  VolumeCalls& calls = calls_of(request);
  // After ENOSYS, the kernel reports success by itself, once it has written mappings back.
  reply_done(request, calls.mode() != SyncMode::response
                          ? calls.sync(inode, fuse_req_ctx(request)->pid)
                          : std::unexpected(ENOSYS));
}

}  // namespace

void add_file_requests(fuse_lowlevel_ops& operations) {
  operations.create = serve_create;
  operations.write = serve_write;
  operations.fsync = serve_fsync;
  operations.fsyncdir = serve_fsync;
  operations.open = [](fuse_req_t request, fuse_ino_t inode, fuse_file_info* info) {
    const bool writes = (info->flags & O_ACCMODE) != O_RDONLY;
    if (writes && !accept_outcome(request, tree_of(request).prepare_writing(inode))) return;
    if (!writes) calls_of(request).prepare_reading(inode, fuse_req_ctx(request)->pid);
    attach_handle(request, inode, *info, false);
    fuse_reply_open(request, info);
  };
  operations.read = serve_read;
  operations.fallocate = serve_fallocate;
  operations.flush = [](fuse_req_t request, fuse_ino_t, fuse_file_info* info) {
    VolumeCalls& calls = calls_of(request);
    reply_done(request, calls.mode() == SyncMode::commit ? calls.flush(handle_in(info))
                                                         : std::unexpected(ENOSYS));
  };
  operations.release = [](fuse_req_t request, fuse_ino_t, fuse_file_info* info) {
    passed_files_of(request).release(handle_in(info));
    calls_of(request).release(std::unique_ptr<FileHandle>(&handle_in(info)));
    fuse_reply_err(request, 0);
  };
  operations.lseek = [](fuse_req_t request, fuse_ino_t inode, off_t offset, int whence,
                        fuse_file_info*) {
    const OrErrno<std::uint64_t> found = seek_in_file(request, inode, offset, whence);
    if (accept_outcome(request, found)) fuse_reply_lseek(request, static_cast<off_t>(*found));
  };
}

}  // namespace quorate::volume
