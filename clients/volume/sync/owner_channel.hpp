// An owner's requests to the cluster. Each response shows whether the ownership continues.
//
// Threads: any. Calls block.
#pragma once

#include <expected>
#include <stop_token>

#include "base/util/checked_mutex.hpp"
#include "clients/volume/sync/shipper.hpp"

namespace quorate::volume {

class OwnerChannel {
 public:
  template <typename T>
  using OrFailure = std::expected<T, ShippingFailure>;

  OwnerChannel(VolumeLink& link, MountId mount, const VolumeState& state)
      : link_(link),
        mount_(mount),
        epoch_(state.epoch),
        prepared_(state.version),
        confirmed_(state.version),
        state_(state) {}

  // Builds on the commit that was prepared before it. Each must be passed to commit(), where they
  // may overlap. The success of one implies that of all before it.
  CommitStep prepare(std::vector<Change> changes, bool ends_import) EXCLUDES(mutex_);
  // These two retry after passing faults, until cancel().
  OrFailure<void> commit(CommitStep prepared) EXCLUDES(mutex_);
  OrFailure<std::vector<Change>> fetch(const std::vector<BlockPlace>& wanted);
  // Collects some garbage, or else only refreshes the state. Returns true if garbage remains.
  OrFailure<bool> tidy();
  void cancel() EXCLUDES(mutex_);

  // Fails unless the state is of this ownership.
  OrFailure<void> accept(const VolumeState& state, std::optional<bool> has_garbage = {})
      EXCLUDES(mutex_);
  VolumeState state() const EXCLUDES(mutex_);

 private:
  bool has_garbage() const EXCLUDES(mutex_);
  bool is_confirmed(std::uint64_t version) const EXCLUDES(mutex_);

  VolumeLink& link_;
  const MountId mount_;
  const std::uint64_t epoch_;
  std::stop_source stop_;

  mutable Mutex mutex_;
  ConditionVariable confirmation_;
  // The versions after the last commit that was prepared, and the last that has succeeded.
  std::uint64_t prepared_ GUARDED_BY(mutex_);
  std::uint64_t confirmed_ GUARDED_BY(mutex_);
  VolumeState state_ GUARDED_BY(mutex_);
  // An earlier owner may have left some.
  bool has_garbage_ GUARDED_BY(mutex_) = true;
};

}  // namespace quorate::volume
