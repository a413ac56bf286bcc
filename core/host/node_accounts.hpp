// Holds the cluster's users and tokens, as of the last entry that the node has applied.
//
// Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>

#include "core/cluster/accounts.hpp"
#include "core/util/shared_value.hpp"

namespace quorate {

class NodeAccounts {
 public:
  std::shared_ptr<const Accounts> current() const;
  // The version of current(), which costs less.
  std::uint64_t version() const { return version_; }
  void set(Accounts accounts);

  // Replaces rights that were given by older accounts than this node's. Error: not_permitted, if
  // the client could not log in any more.
  Result<void> decide(SharedValue<Rights>& rights, const SharedValue<Login>& login) const;

 private:
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::shared_ptr<const Accounts> accounts_ = std::make_shared<const Accounts>();
  // Set after accounts_.
  std::atomic<std::uint64_t> version_ = 0;
};

}  // namespace quorate
