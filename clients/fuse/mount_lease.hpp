// Reports to the leader on a thread of its own, which waits for nothing else. For an exclusive
// mount, the reports renew the lease under which it owns its databases. Two further threads find
// the leader's node and learn the members.
//
// Threads: any. The client outlives it.
#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "clients/cpp/cluster_client.hpp"
#include "clients/fuse/patience.hpp"
#include "protocol/pages/page_step.hpp"

namespace quorate::fuse {

// Returns the name under which this machine reports.
std::string host_name();

inline constexpr Millis kDefaultLease{4'000};
inline constexpr std::uint32_t kShortestLeaseMs = 2'000;

class MountLease {
 public:
  MountLease(ClusterClient& link, Millis length);

  const PageOwner& owner() const { return owner_; }

  // Sends the first report, and returns its error. `describe` gives all fields but id and host.
  Result<void> start(std::function<MountReport()> describe);
  // While it is set, no report is sent, so the lease runs out.
  void set_withheld(bool is_withheld) { is_withheld_ = is_withheld; }
  // Sends the last report.
  void leave();

  // Whether no other mount can have taken this one for dead, by a margin.
  bool is_valid() const { return time_left() > Millis(0); }
  Millis time_left() const;
  // By since_boot().
  Millis valid_until() const { return is_lost_ ? Millis(0) : valid_until_.load(); }
  // When a report last succeeded.
  Clock::time_point heard_at() const { return heard_at_; }
  // From now on, a lease that has ended is not renewed any more.
  void rely_on_it() { is_relied_on_ = true; }
  bool is_lost();
  // Whether the reports have been failing for longer than a failover takes.
  bool is_in_outage() const;

 private:
  NodeRequest report(bool is_leaving) const;
  void renew(Millis sent);
  // Both return when they are due again.
  Clock::time_point send_report();
  Clock::time_point search_leader(const std::stop_token& stop);

  ClusterClient& link_;
  const Millis length_;
  const PageOwner owner_;
  std::function<MountReport()> describe_;
  // Since the machine has started.
  std::atomic<Millis> valid_until_;
  std::atomic<bool> is_relied_on_ = false;
  std::atomic<bool> is_lost_ = false;
  std::atomic<bool> is_withheld_ = false;
  std::atomic<Clock::time_point> heard_at_;
  std::atomic<bool> is_failing_ = false;
  std::atomic<bool> is_at_follower_ = false;
  // During a rolling upgrade, a node of 1.0 would refuse a report with projects.
  std::atomic<bool> sends_projects_ = false;
  // Only the reporting thread uses it.
  bool has_logged_outage_ = false;
  std::vector<std::jthread> threads_;
};

}  // namespace quorate::fuse
