// Holds the cluster's users and tokens, as of the last entry that has been delivered to the node.
//
// Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>

#include "base/util/shared_value.hpp"
#include "core/cluster/accounts.hpp"

namespace quorate {

class NodeAccounts {
 public:
  // Null if the node lacks them, because it lacks its catalog.
  std::shared_ptr<const Accounts> current() const;
  // The version of current(), which costs less. The highest number if there is none.
  std::uint64_t version() const { return version_; }
  bool are_known() const { return version_ != UINT64_MAX; }
  // The version of the spare copy in `main`.
  std::uint64_t spare_version() const;
  void set(std::shared_ptr<const Accounts> accounts, std::uint64_t spare_version);

  // Replaces rights that were given by older accounts than this node's. Errors: not_permitted, if
  // the client could not log in any more; node_unavailable, if the node lacks the accounts.
  Result<void> decide(SharedValue<Rights>& rights, const SharedValue<Login>& login) const;
  // The same for a client who was let in as an admin of the cluster.
  Result<void> check_cluster_admin(const SharedValue<Login>& login) const;

 private:
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::shared_ptr<const Accounts> accounts_ = std::make_shared<const Accounts>();
  // Guarded by mutex_.
  std::uint64_t spare_version_ = 0;
  // Set after accounts_.
  std::atomic<std::uint64_t> version_ = 0;
};

}  // namespace quorate
