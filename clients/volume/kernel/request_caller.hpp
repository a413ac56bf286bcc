// The thread that has made the FUSE request which this thread serves.
#pragma once

#include <sys/types.h>

#include <optional>

#include "clients/volume/kernel/sync_mode.hpp"

namespace quorate::volume {

struct RequestCaller {
  pid_t thread = 0;
  // Set once a call has asked for it.
  std::optional<SyncMode> mode = {};
};

inline RequestCaller& request_caller() {
  static thread_local RequestCaller caller;
  return caller;
}

}  // namespace quorate::volume
