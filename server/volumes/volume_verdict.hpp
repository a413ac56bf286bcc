// Judges whether a volume's application serves. The API, the metrics, `quorate status` and the
// console only display this. These are pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "server/health/verdict.hpp"
#include "server/volumes/volume_status.hpp"

namespace quorate::volume {

// A volume without hosts is stopped, which is no fault.
Verdict judge_volume(const VolumeStatus& status);

// Returns a sentence for each thing that could stop a volume that runs.
std::vector<std::string> volume_warnings(const VolumeStatus& status);

bool has_running_owner(const VolumeStatus& status);
std::ptrdiff_t running_standbys(const VolumeStatus& status);
// The running hosts whose cache's disk is full.
std::vector<std::string> hosts_with_full_cache(const VolumeStatus& status);
// The longest series of failures on one host that has not ended yet.
std::uint32_t recent_failures(const VolumeStatus& status);

}  // namespace quorate::volume
