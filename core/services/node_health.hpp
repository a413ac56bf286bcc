// Tells whether a node is running, takes it down, and collects what operators should know about it.
//
// Threads: the writer thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/wire/transport.hpp"

namespace quorate {

class HealthListener {
 public:
  virtual ~HealthListener() = default;
  // The node must stop taking part in the cluster. Called at most once.
  virtual void on_down(NodeState state, Error why) = 0;
  // NodeHealth::detail() has changed.
  virtual void on_detail() = 0;
};

class NodeHealth {
 public:
  NodeHealth(NodeState state, HealthListener& listener) : listener_(listener), state_(state) {}

  NodeState state() const { return state_; }
  bool is_running() const { return state_ == NodeState::running; }
  bool is_up() const { return is_running() || state_ == NodeState::repairing; }
  // Why the node is not running, or what else is wrong with it. See explain().
  const std::string& detail() const { return detail_; }

  // Stops taking part in the cluster. The node is then closed, and reopened if that helps. Does
  // nothing if it is down already.
  void go_down(NodeState state, Error why);
  // Goes down as quarantined or failed, depending on the error.
  void go_down(Error why);

  // What operators should know about this node, by what it is about. An empty text withdraws the
  // previous one. While the node is not up, only the text about its state is shown.
  enum class Topic : std::uint8_t { state, copies, indexes, log, snapshot, space, databases };
  void explain(Topic topic, std::string text);

 private:
  HealthListener& listener_;
  NodeState state_;
  std::map<Topic, std::string> explanations_;
  std::string detail_;
};

}  // namespace quorate
