// Asks the leader about the mounts. The API, and so the commands and the console, and the metrics
// all show this one list. `services` must outlive the coroutines.
#pragma once

#include <array>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <string_view>
#include <vector>

#include "protocol/reports/mount_report.hpp"
#include "server/api/cluster_services.hpp"

namespace quorate {

inline constexpr std::array<std::string_view, 4> kMountModes{"shared", "read_only", "exclusive",
                                                             "standby"};

// A running mount reports more than twice a second.
inline constexpr std::int64_t kSilentMountMs = 2'000;

// Whether it has missed several reports.
bool is_silent(const MountReport& mount);

boost::asio::awaitable<Result<MountList>> call_mounts(const ClusterServices& services,
                                                      MountsCall call,
                                                      std::chrono::milliseconds time);

// Sorted by host and directory. A silent mount has no locks, and is left out once another has
// started in its place.
boost::asio::awaitable<Result<std::vector<MountReport>>> list_mounts(
    const ClusterServices& services, std::chrono::milliseconds time);

// Returns those of the reports that are of this volume, or with 0 of mounts, in the same way.
std::vector<MountReport> reports_of(const MountList& list, DatabaseId volume);

}  // namespace quorate
