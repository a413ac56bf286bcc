#include "clients/volume/kernel/kernel_features.hpp"

#include <linux/fuse.h>
#include <sys/uio.h>

#include <algorithm>
#include <utility>

#include "clients/volume/kernel/request_turns.hpp"
#include "clients/volume/tree/tree_calls.hpp"

namespace quorate::volume {
namespace {

// Each thread that waits keeps a buffer of this size.
constexpr unsigned kMaxKernelWriteBytes = 256U * 1024;
static_assert(kMaxKernelWriteBytes <= kMaxWriteBytes);
// Reading ahead shares these with the pages of mappings, which wait while too much is unsent.
constexpr unsigned kMaxBackgroundRequests = 64;

thread_local bool is_replying_to_init = false;

ssize_t write_to_kernel(int device, iovec* parts, int count, void*) {
  if (std::exchange(is_replying_to_init, false) && count == 2 &&
      parts[1].iov_len >= FUSE_COMPAT_22_INIT_OUT_SIZE)
    static_cast<fuse_init_out*>(parts[1].iov_base)->flags |= FUSE_HANDLE_KILLPRIV_V2;
  return ::writev(device, parts, count);
}

}  // namespace

void choose_kernel_features(void*, fuse_conn_info* kernel) {
  mount::choose_page_cache(*kernel);
  // O_TRUNC then arrives like any other truncation, and direct writes to a file one at a time.
  kernel->want &= ~static_cast<unsigned>(FUSE_CAP_ATOMIC_O_TRUNC | FUSE_CAP_ASYNC_DIO |
                                         FUSE_CAP_HANDLE_KILLPRIV);
  kernel->want |=
      kernel->capable & static_cast<unsigned>(FUSE_CAP_CACHE_SYMLINKS | FUSE_CAP_PARALLEL_DIROPS);
  kernel->max_write = std::min<unsigned>(kernel->max_write, kMaxKernelWriteBytes);
  kernel->max_background = kMaxBackgroundRequests;
  is_replying_to_init = true;
}

void choose_transport(fuse_session* session) {
  fuse_custom_io transport{};
  transport.writev = write_to_kernel;
  transport.read = [](int device, void* bytes, std::size_t size, void*) {
    // A process mounts once, and exits while libfuse's threads still run.
    static RequestTurns& turns = *new RequestTurns;
    return turns.read(device, bytes, size);
  };
  // If libfuse refuses, requests are only slower.
  fuse_session_custom_io(session, &transport, fuse_session_fd(session));
}

}  // namespace quorate::volume
