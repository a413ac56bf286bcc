// Passes what the nodes of this process report on to the part that it concerns.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <functional>
#include <utility>

#include "core/coordinator/coordinator.hpp"
#include "core/coordinator/leader_calls.hpp"
#include "core/coordinator/leader_writes.hpp"

namespace quorate {

class NodeEvents final : public NodeObserver {
 public:
  // All must outlive it.
  NodeEvents(const MultiDbCoordinator::Options& options, SentCalls& sent, LeaderWrites& writes,
             LeaderCalls& calls)
      : options_(options), sent_(sent), writes_(writes), calls_(calls) {}

  // See DatabaseDirectory::on_progress().
  void set_listener(std::function<void(DatabaseId)> listener) {
    const MutexLock lock(mutex_);
    has_listener_ = listener != nullptr;
    listener_ = std::move(listener);
  }

  void on_applied(DatabaseId database) override {
    if (!has_listener_) return;
    const MutexLock lock(mutex_);
    if (listener_) listener_(database);
  }
  void on_returned(std::vector<Submission> submissions) override {
    writes_.take_back(std::move(submissions));
  }
  void on_reply(CallReply reply) override { sent_.on_reply(std::move(reply)); }
  void on_unreachable(const NodeId& node) override {
    sent_.end_if([&node](const SentCall& sent) { return sent.to.leader == node; },
                 CallEnd::leader_lost);
  }
  void on_member_call(MemberCall change, std::int64_t deadline_us, DbNode::Answer done) override {
    options_.executor.post([calls = calls_.shared_from_this(), change = std::move(change),
                            deadline_us, done = std::move(done)]() mutable {
      calls->ask({.body = std::move(change), .deadline_us = deadline_us, .done = std::move(done)});
    });
  }
  void on_down(const NodeId& id, NodeState state, Error why) override {
    if (options_.on_node_down) options_.on_node_down(id, state, why);
  }
  void on_database_down(const NodeId& id, const DatabaseInfo& database, NodeState state,
                        const Error& why) override {
    if (options_.on_database_down) options_.on_database_down(id, database, state, why);
  }
  void on_call_served(const ServedCall& call) override {
    if (options_.on_call_served) options_.on_call_served(call);
  }

 private:
  const MultiDbCoordinator::Options& options_;
  SentCalls& sent_;
  LeaderWrites& writes_;
  LeaderCalls& calls_;
  // Spares the nodes the mutex while nobody listens.
  std::atomic<bool> has_listener_ = false;
  // Also held while the listener runs.
  Mutex mutex_;
  std::function<void(DatabaseId)> listener_ GUARDED_BY(mutex_);
};

}  // namespace quorate
