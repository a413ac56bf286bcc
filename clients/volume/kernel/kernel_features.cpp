#include "clients/volume/kernel/kernel_features.hpp"

#include <linux/fuse.h>
#include <sys/uio.h>

#include <algorithm>
#include <cstddef>
#include <cstring>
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
thread_local bool wants_passthrough = false;
thread_local FileRoute next_route;

// The following fields have other names, or none, in Debian 12's <linux/fuse.h>.
void store_word(void* structure, std::size_t offset, std::uint32_t word) {
  std::memcpy(static_cast<char*>(structure) + offset, &word, sizeof(word));
}

void amend_init_reply(const iovec& part) {
  constexpr std::uint32_t kPassthroughInFlags2 = 1U << 5;
  constexpr std::size_t kMaxStackDepthField = 36;
  auto* const reply = static_cast<fuse_init_out*>(part.iov_base);
  if (part.iov_len >= FUSE_COMPAT_22_INIT_OUT_SIZE) reply->flags |= FUSE_HANDLE_KILLPRIV_V2;
  if (!wants_passthrough || part.iov_len < sizeof(fuse_init_out)) return;
  reply->flags |= FUSE_INIT_EXT;
  reply->flags2 |= kPassthroughInFlags2;
  store_word(reply, kMaxStackDepthField, 1);
}

// The reply to `create` ends with that to `open`. Both then drop the pages that the kernel has.
void amend_open_reply(const iovec& part, const FileRoute& route) {
  constexpr std::uint32_t kOpenPassthrough = 1U << 7;
  constexpr std::size_t kBackingIdField = 12;
  void* const reply = static_cast<char*>(part.iov_base) + part.iov_len - sizeof(fuse_open_out);
  store_word(reply, offsetof(fuse_open_out, open_flags),
             kOpenPassthrough | (route.is_served ? FOPEN_DIRECT_IO : 0));
  store_word(reply, kBackingIdField, route.backing_id);
}

ssize_t write_to_kernel(int device, iovec* parts, int count, void*) {
  if (std::exchange(is_replying_to_init, false) && count == 2) amend_init_reply(parts[1]);
  if (const FileRoute route = std::exchange(next_route, {}); route.backing_id != 0 && count == 2)
    amend_open_reply(parts[1], route);
  return ::writev(device, parts, count);
}

}  // namespace

void choose_kernel_features(void* user_data, fuse_conn_info* kernel) {
  fuse::choose_page_cache(*kernel);
  // O_TRUNC then arrives like any other truncation, and direct writes to a file one at a time.
  kernel->want &= ~static_cast<unsigned>(FUSE_CAP_ATOMIC_O_TRUNC | FUSE_CAP_ASYNC_DIO |
                                         FUSE_CAP_HANDLE_KILLPRIV);
  kernel->want |=
      kernel->capable & static_cast<unsigned>(FUSE_CAP_CACHE_SYMLINKS | FUSE_CAP_PARALLEL_DIROPS);
  kernel->max_write = std::min<unsigned>(kernel->max_write, kMaxKernelWriteBytes);
  kernel->max_background = kMaxBackgroundRequests;
  is_replying_to_init = true;
  wants_passthrough = static_cast<PassedFiles*>(user_data)->is_wanted();
}

void route_next_reply(const FileRoute& route) {
  next_route = route;
}

bool choose_transport(fuse_session* session) {
  fuse_custom_io transport{};
  transport.writev = write_to_kernel;
  transport.read = [](int device, void* bytes, std::size_t size, void*) {
    // A process mounts once, and exits while libfuse's threads still run.
    static RequestTurns& turns = *new RequestTurns;
    return turns.read(device, bytes, size);
  };
  return fuse_session_custom_io(session, &transport, fuse_session_fd(session)) == 0;
}

}  // namespace quorate::volume
