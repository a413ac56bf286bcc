// Holds what the requests of a process share, whichever database they are for. It offers no way to
// a database. Thread-safe; outlives every connection.
#pragma once

#include <atomic>
#include <cstddef>
#include <thread>

#include "core/coordinator/cluster.hpp"
#include "server/access/authenticator.hpp"
#include "server/access/shared_slots.hpp"
#include "server/backup/upload_place.hpp"

namespace quorate {

struct ServerProcess {
  Cluster& cluster;
  Authenticator& authenticator;
  const UploadPlace uploads;
  SharedSlots ingests = {};
  // Requests with a line for each transaction. They count in `ingests` only while they are busy.
  SharedSlots transaction_streams = {};
  SharedSlots streams = {};
  // Restores in progress; see RequestSlot. All use the same scratch directory.
  std::atomic<std::size_t> restores = 0;
  // Checks the file of a restore. Only the request that counts in `restores` may use it.
  std::jthread restore_check = {};
  // Set once, when the process is told to stop. /readyz then fails, and connections close after
  // their next response, but every request is still served.
  std::atomic<bool> draining = false;
  // Set once, after that, when the server stops accepting requests.
  std::atomic<bool> stopping = false;
};

}  // namespace quorate
