// An owner's requests to the cluster. Each response shows whether the ownership continues.
//
// Threads: any, but one commit at a time. Calls block.
#pragma once

#include <expected>
#include <mutex>
#include <stop_token>

#include "clients/volume/sync/shipper.hpp"

namespace quorate::volume {

class OwnerChannel {
 public:
  template <typename T>
  using OrFailure = std::expected<T, ShippingFailure>;

  OwnerChannel(VolumeLink& link, MountId mount, const VolumeState& state)
      : link_(link), mount_(mount), epoch_(state.epoch), version_(state.version), state_(state) {}

  // These two retry after passing faults, until cancel().
  OrFailure<void> commit(std::vector<Change> changes, bool ends_import);
  OrFailure<std::vector<Change>> fetch(const std::vector<BlockPlace>& wanted);
  // Collects some garbage, or else only refreshes the state. Returns true if garbage remains.
  OrFailure<bool> tidy();
  void cancel() { stop_.request_stop(); }

  // Fails unless the state is of this ownership.
  OrFailure<void> accept(const VolumeState& state, std::optional<bool> has_garbage = {});
  VolumeState state() const;

 private:
  bool has_garbage() const;

  VolumeLink& link_;
  const MountId mount_;
  const std::uint64_t epoch_;
  // After the last commit. Only commit() uses it.
  std::uint64_t version_;
  std::stop_source stop_;

  // Guards all below.
  mutable std::mutex mutex_;
  VolumeState state_;
  // An earlier owner may have left some.
  bool has_garbage_ = true;
};

}  // namespace quorate::volume
