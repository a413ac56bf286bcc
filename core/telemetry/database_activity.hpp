// Collects what the engines of one database report about their work, on all nodes of this process.
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>

#include "core/telemetry/statement_times.hpp"

namespace quorate {

// How far the latest VACUUM has come. It reads, writes and sends each page, and
// each of these is a step.
struct VacuumProgress {
  std::atomic<std::uint64_t> steps = 0;
  // An estimate; 0 if it has not begun.
  std::atomic<std::uint64_t> all_steps = 0;

  void step() { steps.fetch_add(1, std::memory_order_relaxed); }
};

struct DatabaseActivity {
  StatementTimes statements;
  VacuumProgress vacuum;
};

}  // namespace quorate
