// The simulated network. Delays, drops, duplicates and reorders messages, and cuts links in one or
// both directions.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "core/wire/transport.hpp"
#include "tests/sim/scheduler.hpp"

namespace quorate::sim {

class Network final : public Transport {
 public:
  Network(Scheduler& scheduler, Executor& executor) : scheduler_(scheduler), executor_(executor) {}

  void attach(const NodeId& node, MessageReceiver& receiver) { receivers_[node] = &receiver; }
  void detach(const NodeId& node);
  // Drops everything that this node has sent and that is still in flight.
  void lose_in_flight_from(const NodeId& node) { ++lives_[node]; }

  void send(Message message) override;
  // A dead process's connections are closed, but a cut link goes unnoticed.
  bool is_reachable(const NodeId& node) const override {
    return !tells_of_crashes || receivers_.contains(node);
  }

  // Returns the network as one node sees it. It also knows of that node's closed links.
  Transport& end_of(const NodeId& node) {
    return ends_.try_emplace(node, *this, node).first->second;
  }

  // Both nodes notice, as with a firewall that refuses connections.
  void close_link(const NodeId& one, const NodeId& other) {
    for (const auto& link : {std::pair(one, other), std::pair(other, one)}) {
      cut_.insert(link);
      closed_.insert(link);
    }
  }
  void cut(const NodeId& from, const NodeId& to) { cut_.insert({from, to}); }
  void slow_down_to(const NodeId& to, std::int64_t by_us) { extra_delay_us_[to] = by_us; }
  void heal() {
    cut_.clear();
    closed_.clear();
    extra_delay_us_.clear();
  }
  // Undoes every fault for good. From now on, a message takes up to `delay_us`.
  void calm(std::int64_t delay_us);

  int drop_per_thousand = 0;
  int duplicate_per_thousand = 0;
  bool keeps_order = true;
  bool tells_of_crashes = true;
  std::int64_t max_delay_us = 2'000;
  std::uint64_t sent = 0;
  // Sees each message as it leaves its node.
  std::function<void(const Message&)> on_send;

 private:
  class End final : public Transport {
   public:
    End(Network& network, NodeId node) : network_(network), node_(std::move(node)) {}

    void send(Message message) override { network_.send(std::move(message)); }
    bool is_reachable(const NodeId& other) const override {
      return network_.is_reachable(other) && !network_.closed_.contains({node_, other});
    }

   private:
    Network& network_;
    NodeId node_;
  };

  void deliver_later(Message message);

  Scheduler& scheduler_;
  Executor& executor_;
  std::map<NodeId, MessageReceiver*> receivers_;
  std::set<std::pair<NodeId, NodeId>> cut_;
  std::set<std::pair<NodeId, NodeId>> closed_;
  std::map<NodeId, End> ends_;
  std::map<NodeId, int> lives_;
  // Additional delay of the messages sent to a node.
  std::map<NodeId, std::int64_t> extra_delay_us_;
  std::map<std::pair<NodeId, NodeId>, std::int64_t> last_delivery_us_;
};

}  // namespace quorate::sim
