// Checks that a time names one point of a backup. Entries have the time of the leader's clock,
// which may have been set back. A restore stops before the first entry with a later time, and would
// then leave out writes that came before the requested time. Blocks.
#pragma once

#include <cstdint>

#include "server/backup/format/backup_point.hpp"

namespace quorate {

// The entries of different databases may reach the log slightly out of the order of their times.
// A larger step backwards is the clock's.
inline constexpr std::int64_t kMaxTimeDisorderMs = 1'000;

// Reads the log at that time, and wherever the names of later files show a step backwards. A moment
// without a time passes. Errors: not_found, which names the indexes to choose from; those of the
// reader, except for a lost file.
Result<void> check_time_is_unambiguous(BackupReader& reader, const BackupMoment& moment);

}  // namespace quorate
