// The newest accounts and settings that this process knows, from its own nodes or the leader.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <vector>

#include "core/coordinator/database.hpp"
#include "core/coordinator/leader_calls.hpp"

namespace quorate {

class KnownState : public std::enable_shared_from_this<KnownState> {
 public:
  using AccountsCallback = Database::Callback<std::shared_ptr<const Accounts>>;

  KnownState(Routing routing, std::shared_ptr<LeaderCalls> calls)
      : routing_(std::move(routing)), calls_(std::move(calls)) {}

  // These work as in Cluster.
  std::shared_ptr<const Accounts> known_accounts();
  std::shared_ptr<const ClusterSettings> known_settings();
  void latest_accounts(AccountsCallback done);

 private:
  std::shared_ptr<const Accounts> accounts_of_leader();
  void ask_for_accounts();
  Result<std::shared_ptr<const Accounts>> note_accounts(const Result<CallResponse>& answer,
                                                        const Accounts& base,
                                                        std::int64_t asked_at_us);

  const Routing routing_;
  const std::shared_ptr<LeaderCalls> calls_;
  // Of told_accounts_.
  std::atomic<std::uint64_t> told_version_ = 0;
  Mutex mutex_;
  // What the leader has answered to the request that was sent at told_us_.
  std::shared_ptr<const Accounts> told_accounts_ GUARDED_BY(mutex_);
  std::int64_t told_us_ GUARDED_BY(mutex_) = 0;
  std::shared_ptr<const ClusterSettings> newest_settings_ GUARDED_BY(mutex_);
  // When the leader was last asked.
  std::optional<std::int64_t> asked_us_ GUARDED_BY(mutex_);
  // The leader is being asked, and these wait for the next answer.
  bool is_asking_ GUARDED_BY(mutex_) = false;
  std::vector<AccountsCallback> want_accounts_ GUARDED_BY(mutex_);
};

}  // namespace quorate
