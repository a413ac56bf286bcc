// What a running mount tells the leader about itself. Each report also renews the mount's lease.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/databases/database_id.hpp"
#include "protocol/reports/application_report.hpp"

namespace quorate {

// Random, and new each time a mount starts. Never 0.
using MountId = std::uint64_t;

// The longest lease that a mount may ask for.
inline constexpr std::uint32_t kLongestLeaseMs = 60'000;

// A standby with less lag can take over at once.
inline constexpr std::uint32_t kMaxSuccessorLagMs = 3'000;

inline constexpr std::size_t kMaxProblemBytes = 600;

struct MountReport {
  MountId id = 0;
  // Set by the server. Empty if nobody has to log in.
  std::string user = {};
  std::string host = {};
  std::string directory = {};
  // "shared", "read_only", "exclusive" or "standby".
  std::string mode = {};
  // How many databases it has fetched.
  std::uint32_t databases = 0;
  // For how long a database that is being read has waited to be compared with the cluster's.
  std::uint32_t lag_ms = 0;
  // Some of the databases whose write lock it holds.
  std::vector<std::string> locks = {};
  // It has stopped writing for good, so the leader may forget it.
  bool is_leaving = false;
  // Set by the leader: the time since this report arrived.
  std::int64_t silent_ms = 0;
  // Not 0 for a host of this volume, which is "exclusive" or "standby". Its lag is the age of what
  // it has not sent or fetched yet.
  DatabaseId volume = 0;
  ApplicationReport application = {};
  bool is_cache_full = false;
  // Set by the leader: a move has chosen this standby.
  bool is_successor = false;
  // The floating address that it has while it owns the volume, or empty.
  std::string address = {};
  // What is wrong with an owner's application, or why a standby could not run it. Usually empty.
  std::string problem = {};
  // The latest on this host, also from its earlier ownerships, oldest first.
  std::vector<ApplicationExit> exits = {};
  // Of an owner with --compose.
  std::vector<ProjectReport> projects = {};

  // Such a report stays listed for a minute, since its host is often just started again.
  bool is_of_failed_host() const { return is_leaving && application.failures != 0; }
};

struct MountList {
  std::vector<MountReport> mounts = {};
  // A mount that is not listed has been silent for at least this long, or has left.
  std::int64_t others_silent_ms = 0;
};

// Without a report, it asks for the mount with this id, or with 0 for all.
struct MountsCall {
  std::optional<MountReport> report = {};
  MountId id = 0;
  // If not 0, that mount becomes the successor of this volume, if it is one of its hosts.
  DatabaseId succeeds = 0;
};

}  // namespace quorate
