// Carries notes between the processes of a cluster: bytes that concern no node, and never enter the
// log. They may be lost. Thread-safe; never waits for the network.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <string_view>

#include "server/peer/peer_endpoint.hpp"

namespace quorate {

class PeerNotes {
 public:
  // Runs on the endpoint's thread, and must not block. The sender need not be a member.
  using Receiver = std::function<void(const PeerHello& from, std::string_view bytes)>;

  // Must be called before any send(), which the endpoint must outlive.
  void send_through(PeerEndpoint& endpoint) { endpoint_ = &endpoint; }

  // Returns false unless the process of exactly this instance is connected, and knows notes.
  bool send(const NodeStatus& member, std::string bytes) const {
    return endpoint_ != nullptr &&
           endpoint_->send_note(member.id, member.instance, std::move(bytes));
  }

  // Waits for a running call of the former receiver. With null, notes are dropped.
  void receive_with(Receiver receiver) {
    const std::lock_guard lock(mutex_);
    receiver_ = std::move(receiver);
  }

  void deliver(const PeerHello& from, std::string_view bytes) {
    const std::lock_guard lock(mutex_);
    if (receiver_) receiver_(from, bytes);
  }

 private:
  PeerEndpoint* endpoint_ = nullptr;
  // Guards receiver_.
  std::mutex mutex_;
  Receiver receiver_;
};

}  // namespace quorate
