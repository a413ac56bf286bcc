// Gives the parts of a node its identity, settings, threads and connections. None of them changes
// while the node is open.
//
// Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "core/cluster/cluster_config.hpp"
#include "core/consensus/rules.hpp"
#include "core/runtime/executor.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

class NodeRuntime {
 public:
  struct Options {
    NodeId id;
    Instance instance = 0;
    std::string cluster_id;
    CoreLimits limits;
    Timing timing;
    std::string engine_name;
    std::string engine_version;
    Executor& writer;
    Executor& readers;
    Transport& transport;
    // Tests only.
    std::optional<Rule> broken;
    // The database whose replica uses this object. Each one has a writer of its own.
    DatabaseId database = kMainDatabase;
  };

  explicit NodeRuntime(Options options) : options_(std::move(options)) {}

  const Options& options() const { return options_; }
  DatabaseId database() const { return options_.database; }
  const NodeId& id() const { return options_.id; }
  Instance instance() const { return options_.instance; }
  const std::string& cluster_id() const { return options_.cluster_id; }
  const CoreLimits& limits() const { return options_.limits; }
  const Timing& timing() const { return options_.timing; }
  const std::string& engine_name() const { return options_.engine_name; }
  const std::string& engine_version() const { return options_.engine_version; }
  bool keeps(Rule rule) const { return options_.broken != rule; }

  Executor& writer() const { return options_.writer; }
  Executor& readers() const { return options_.readers; }
  std::int64_t now_us() const { return options_.writer.now_us(); }
  // Runs the task on the writer thread, unless the node has stopped by then.
  template <typename Function>
  void post(Function task) const {
    options_.writer.post([this, task = std::move(task)]() mutable {
      if (!stopped_) task();
    });
  }
  void stop() { stopped_ = true; }
  bool is_stopped() const { return stopped_; }

  // Whether a message that is sent to that node now may arrive.
  bool reaches(const NodeId& node) const { return options_.transport.is_reachable(node); }
  void send(const NodeId& to, MessageBody body) const {
    options_.transport.send({.from = id(),
                             .to = to,
                             .body = std::move(body),
                             .instance = instance(),
                             .database = database()});
  }

 private:
  const Options options_;
  std::atomic<bool> stopped_ = false;
};

}  // namespace quorate
