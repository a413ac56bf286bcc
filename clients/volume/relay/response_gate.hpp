// Decides when an application's outgoing bytes may leave: once all changes that they can tell of
// are committed. This is external synchrony (Nightingale et al., 2006).
//
// Threads: any.
#pragma once

#include <tuple>

#include "clients/volume/kernel/wal_mirrors.hpp"
#include "clients/volume/relay/run_permit.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {

class ResponseGate {
 public:
  ResponseGate(Shipper& shipper, const RunPermit& permit) : shipper_(shipper), permit_(permit) {}
  void follow(WalMirrors& mirrors) { mirrors_ = &mirrors; }

  // Call it after the bytes, or the end of their stream, have been read.
  // It blocks while a WAL that bypasses FUSE has more commits than the tree has room for.
  std::uint64_t take_ticket() const {
    if (is_open_) return 0;
    // After a failure, no ticket passes.
    if (mirrors_ != nullptr && obeys(VolumeRule::mirror_before_ticket))
      std::ignore = mirrors_->catch_up();
    return shipper_.request_all();
  }

  void expect_responses(std::size_t count) const { shipper_.expect_tickets(count); }
  // Waits for the ticket's commit up to the limit, but never for the lease.
  bool lets_pass(std::uint64_t ticket, std::chrono::milliseconds limit = {}) const {
    if (is_open_) return true;
    return (!obeys(VolumeRule::hold_responses) || shipper_.wait_for(ticket, limit)) &&
           (!obeys(VolumeRule::respond_under_lease) || permit_.is_valid());
  }
  // Lets all bytes pass from now on. The application must have ended under the permit, and all of
  // its changes must be committed. No other call may be under way.
  void open() { is_open_ = true; }

 private:
  Shipper& shipper_;
  const RunPermit& permit_;
  WalMirrors* mirrors_ = nullptr;
  bool is_open_ = false;
};

}  // namespace quorate::volume
