// libfuse's inode API, in the version that all our file systems use.
#pragma once

#define FUSE_USE_VERSION 312
#include <fuse_lowlevel.h>

namespace quorate::fuse {

template <typename Open>
Open& behind_handle(const fuse_file_info* info) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel keeps a handle as a number.
  return *reinterpret_cast<Open*>(info->fh);
}

// With the writeback cache, a write would return before the file system has seen it. And the
// kernel's cache has the only current copy of a WAL index, so it must never be dropped.
inline void choose_page_cache(fuse_conn_info& kernel) {
  kernel.want &= ~static_cast<unsigned>(FUSE_CAP_WRITEBACK_CACHE | FUSE_CAP_AUTO_INVAL_DATA);
  kernel.want |= kernel.capable & static_cast<unsigned>(FUSE_CAP_EXPLICIT_INVAL_DATA);
}

}  // namespace quorate::fuse
