// Reports to the leader on a thread of its own, and finds the leader's node that way. For an
// exclusive mount, the reports renew the lease under which it owns its databases.
//
// Threads: any. It lives as long as the process.
#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <thread>

#include "core/pages/page_step.hpp"
#include "server/remote/mount/cluster_link.hpp"

namespace quorate::mount {

inline constexpr Millis kDefaultLease{4'000};

class MountLease {
 public:
  MountLease(ClusterLink& link, Millis length);

  const PageOwner& owner() const { return owner_; }

  // Sends the first report, and returns its error. `describe` gives all fields but id and host.
  Result<void> start(std::function<MountReport()> describe);
  // Sends the last report.
  void leave();

  // Whether no other mount can have taken this one for dead, by a margin.
  bool is_valid() const { return time_left() > Millis(0); }
  Millis time_left() const;
  // From now on, a lease that has ended is not renewed any more.
  void rely_on_it() { is_relied_on_ = true; }
  bool is_lost();

 private:
  LinkRequest report(bool is_leaving) const;
  void renew(Millis sent);
  void search_leader(std::size_t attempt);
  void run(const std::stop_token& stop);

  ClusterLink& link_;
  const Millis length_;
  const PageOwner owner_;
  std::function<MountReport()> describe_;
  // Since the machine has started.
  std::atomic<Millis> valid_until_;
  std::atomic<bool> is_relied_on_ = false;
  std::atomic<bool> is_lost_ = false;
  std::jthread thread_;
};

}  // namespace quorate::mount
