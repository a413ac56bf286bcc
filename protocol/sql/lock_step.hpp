// Says what a Transaction does with the database's write lock. See core/data/write_lock_steps.hpp.
#pragma once

#include <cstdint>

#include "base/util/digest.hpp"

namespace quorate {

enum class StepKind : std::uint8_t {
  // Waits for the lock and begins the transaction. Statements that have answers are replayed.
  opening,
  // Continues the open transaction. Fails, and changes nothing, unless that is at `progress`.
  continuation,
  // Rolls back and frees the lock, if it is still held. Has no statements.
  release,
};

struct LockStep {
  // A random number that all steps of one transaction share. 0 takes no lock: an opening is then an
  // ordinary transaction, and a continuation fails.
  std::uint64_t id = 0;
  StepKind kind = StepKind::opening;
  // For a continuation: stands for all earlier statements and their answers. See progress_after().
  Digest progress = {};
  bool operator==(const LockStep&) const = default;

  static LockStep opening(std::uint64_t id) { return {.id = id}; }
  static LockStep continuation(std::uint64_t id, const Digest& progress) {
    return {.id = id, .kind = StepKind::continuation, .progress = progress};
  }
  static LockStep release(std::uint64_t id) { return {.id = id, .kind = StepKind::release}; }
};

}  // namespace quorate
