// What the handlers of a volume's FUSE requests share. None heeds an interrupt, so a call that
// waits never fails with EINTR. There are none for locks, so the kernel keeps those.
#pragma once

#include "clients/fuse/libfuse.hpp"
#include "clients/volume/kernel/passed_files.hpp"
#include "clients/volume/kernel/request_caller.hpp"

namespace quorate::volume {

static_assert(kRootInode == FUSE_ROOT_ID);

// Every change passes through the kernel, so the names and attributes that it keeps stay right.
inline constexpr double kKernelCacheSeconds = 365.0 * 24 * 3600;

// Each sets some of the operations.
void add_name_requests(fuse_lowlevel_ops& operations);
void add_file_requests(fuse_lowlevel_ops& operations);
void add_status_requests(fuse_lowlevel_ops& operations);

inline PassedFiles& passed_files_of(fuse_req_t request) {
  return *static_cast<PassedFiles*>(fuse_req_userdata(request));
}

inline VolumeCalls& calls_of(fuse_req_t request) {
  request_caller() = {.thread = fuse_req_ctx(request)->pid};
  return passed_files_of(request).calls();
}

inline VolumeTree& tree_of(fuse_req_t request) {
  return calls_of(request).tree();
}

// Ends the request if the call has failed.
template <typename Value>
bool accept_outcome(fuse_req_t request, const OrErrno<Value>& outcome) {
  if (outcome) return true;
  if (outcome.error() == kNeverCommitted) {
    fuse_reply_none(request);
  } else {
    fuse_reply_err(request, outcome.error());
  }
  return false;
}

inline void reply_done(fuse_req_t request, const OrErrno<void>& outcome) {
  if (accept_outcome(request, outcome)) fuse_reply_err(request, 0);
}

// Gives a passed file the size of its backing file. Returns for how long the kernel may keep it.
inline double complete_status(fuse_req_t request, struct stat& status) {
  const std::shared_ptr<const BackingFile> backing =
      passed_files_of(request).backing_of(status.st_ino);
  if (!backing) return kKernelCacheSeconds;
  status.st_size = static_cast<off_t>(backing->size().value_or(status.st_size));
  status.st_blocks = (status.st_size + S_BLKSIZE - 1) / S_BLKSIZE;
  return 0;
}

inline fuse_entry_param kernel_entry_of(fuse_req_t request, const struct stat& status) {
  fuse_entry_param entry{};
  entry.ino = status.st_ino;
  entry.attr = status;
  entry.attr_timeout = complete_status(request, entry.attr);
  entry.entry_timeout = kKernelCacheSeconds;
  return entry;
}

inline NewInode callers_inode(fuse_req_t request, mode_t mode, std::string_view target = {}) {
  const fuse_ctx* const caller = fuse_req_ctx(request);
  return {.mode = mode, .user = caller->uid, .group = caller->gid, .target = target};
}

}  // namespace quorate::volume
