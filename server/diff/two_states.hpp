// Restores the two states of a diff. Unless a snapshot lies between them, the later one continues
// from the earlier one, which halves the work. Blocks, and throws ThrownError.
#pragma once

#include <filesystem>

#include "server/diff/diff_job.hpp"

namespace quorate {

// Database files below the job's directory.
struct TwoStates {
  std::filesystem::path earlier;
  std::filesystem::path later;
};

TwoStates restore_two_states(const DiffJob& job, Index from);

}  // namespace quorate
