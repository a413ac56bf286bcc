// What the handlers of FUSE requests share.
#pragma once

#include <spdlog/spdlog.h>

#include <cerrno>
#include <memory>

#include "base/util/error_reason.hpp"
#include "clients/fuse/libfuse.hpp"
#include "clients/mount/fuse_files.hpp"

namespace quorate::mount {

// An inode has its entry's number, and the Part in these bits.
inline constexpr unsigned kPartBits = 2;

// Its address is the handle of a file that is open.
struct OpenFile {
  std::shared_ptr<MountedDatabase> database;
  Part part = Part::database;
  bool is_helpers = false;
  // SQLite opens no file like that.
  bool only_writes = false;
};

// Each sets some of the operations: those on names, and those on open files.
void add_name_operations(fuse_lowlevel_ops& operations);
void add_file_operations(fuse_lowlevel_ops& operations);

inline FuseFiles& files_of(fuse_req_t request) {
  return *static_cast<FuseFiles*>(fuse_req_userdata(request));
}

inline void refuse_write(fuse_req_t request) {
  spdlog::warn("A write was refused: {}", not_by_sqlite().error().message);
  fuse_reply_err(request, EPERM);
}

inline int errno_of(const Error& error) {
  if (error.code == ErrorCode::disk_full || error.reason == ErrorReason::database_full)
    return ENOSPC;
  return error.code == ErrorCode::not_permitted ? EPERM : EIO;
}

}  // namespace quorate::mount
