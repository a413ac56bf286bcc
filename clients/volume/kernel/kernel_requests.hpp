// What the handlers of a volume's FUSE requests share. None heeds an interrupt, so a call that
// waits never fails with EINTR. There are none for locks, so the kernel keeps those.
#pragma once

#include "clients/fuse/libfuse.hpp"
#include "clients/volume/kernel/volume_calls.hpp"

namespace quorate::volume {

static_assert(kRootInode == FUSE_ROOT_ID);

// Every change passes through the kernel, so the names and attributes that it keeps stay right.
inline constexpr double kKernelCacheSeconds = 365.0 * 24 * 3600;

// Each sets some of the operations.
void add_name_requests(fuse_lowlevel_ops& operations);
void add_file_requests(fuse_lowlevel_ops& operations);
void add_status_requests(fuse_lowlevel_ops& operations);

inline VolumeCalls& calls_of(fuse_req_t request) {
  return *static_cast<VolumeCalls*>(fuse_req_userdata(request));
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

inline fuse_entry_param kernel_entry_of(const struct stat& status) {
  fuse_entry_param entry{};
  entry.ino = status.st_ino;
  entry.attr = status;
  entry.attr_timeout = kKernelCacheSeconds;
  entry.entry_timeout = kKernelCacheSeconds;
  return entry;
}

inline NewInode callers_inode(fuse_req_t request, mode_t mode, std::string_view target = {}) {
  const fuse_ctx* const caller = fuse_req_ctx(request);
  return {.mode = mode, .user = caller->uid, .group = caller->gid, .target = target};
}

}  // namespace quorate::volume
