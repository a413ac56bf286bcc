// Holds what the requests of a process share, whichever database they are for. It offers no way to
// a database. Thread-safe; outlives every connection.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <thread>

#include "core/coordinator/cluster.hpp"
#include "server/access/authenticator.hpp"
#include "server/access/shared_slots.hpp"
#include "server/backup/restoring/upload_place.hpp"

namespace quorate {

class DiffWorkers;

// Where one PendingBase at a time is made.
struct BaseSlot {
  // See RequestSlot.
  std::atomic<std::size_t> taken = 0;
  // Only the request that has taken the slot may use it.
  std::jthread worker = {};
};

struct ServerProcess {
  Cluster& cluster;
  Authenticator& authenticator;
  const UploadPlace uploads;
  SharedSlots ingests = {};
  // Requests with a line for each transaction. They count in `ingests` only while they are busy.
  SharedSlots transaction_streams = {};
  SharedSlots streams = {};
  std::array<BaseSlot, UploadPlace::kBaseSlots> bases = {};
  // Backups being made or sent, of all databases; see RequestSlot.
  std::atomic<std::size_t> backups = 0;
  // Set once, when the process is told to stop. /readyz then fails, and connections close after
  // their next response, but every request is still served.
  std::atomic<bool> draining = false;
  // Set once, after that, when the server stops accepting requests.
  std::atomic<bool> stopping = false;
  // Set before the first request.
  DiffWorkers* diffs = nullptr;
};

}  // namespace quorate
