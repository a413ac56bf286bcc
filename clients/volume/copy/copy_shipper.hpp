// A shipper whose failure ends all waiting calls, since there is no command to kill first.
//
// Threads: any.
#pragma once

#include <functional>
#include <optional>

#include "base/util/checked_mutex.hpp"
#include "clients/volume/sync/shipper.hpp"

namespace quorate::volume {

class CopyShipper {
 public:
  CopyShipper(VolumeTree& tree, VolumeLink& link, MountId mount) {
    auto made = create_shipper(
        tree, link, {.mount = mount, .on_failure = std::bind_front(&CopyShipper::stop, this)});
    const MutexLock lock(mutex_);
    shipper_ = std::move(made);
    running_ = shipper_.get();
    if (failure_) running_->release();
  }
  ~CopyShipper() {
    const MutexLock lock(mutex_);
    running_ = nullptr;
  }

  Shipper* operator->() const { return shipper_.get(); }

  // Returns the shipper's failure if there is one, since that explains any other.
  std::unexpected<Error> cause(const Error& other = {.message = "The copy has stopped."})
      EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    return fail(failure_.value_or(other));
  }

 private:
  void stop(const ShippingFailure& failure) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    failure_ = failure.error;
    if (running_ != nullptr) running_->release();
  }

  Mutex mutex_;
  std::optional<Error> failure_ GUARDED_BY(mutex_);
  Shipper* running_ GUARDED_BY(mutex_) = nullptr;
  std::unique_ptr<Shipper> shipper_;
};

}  // namespace quorate::volume
