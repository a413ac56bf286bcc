// VACUUM and REINDEX of the whole database, an undo, and schema changes. They cannot be split, so
// only their deadline limits them, and other writes wait.
#pragma once

#include <atomic>
#include <cstdint>
#include <string_view>

#include "core/data/transaction.hpp"

namespace quorate {

// See core/history/undo_commands.hpp.
inline constexpr std::string_view kUndoCommand = "undo";

// Whether it begins with the command that undoes a transaction.
bool is_undo(const Transaction& transaction);

// Whether it is VACUUM or REINDEX alone, or VACUUM after PRAGMA auto_vacuum, or an undo by a client
// that has the right to those.
bool is_maintenance(const Transaction& transaction);

// Whether one of its statements is CREATE, ALTER, DROP, REINDEX or ANALYZE, and its client has the
// right to those. Creating something temporary does not count.
bool changes_schema(const Transaction& transaction);

// How far the latest VACUUM in this process has come. It reads, writes and sends each page, and
// each of these is a step.
struct VacuumProgress {
  std::atomic<std::uint64_t> steps = 0;
  // An estimate; 0 if it has not begun.
  std::atomic<std::uint64_t> all_steps = 0;

  void step() { steps.fetch_add(1, std::memory_order_relaxed); }
};

inline VacuumProgress vacuum_progress;

}  // namespace quorate
