// The systems that are measured side by side: clusters of Quorate, clusters of its peers, and
// baselines.
//
// A target is started on an empty directory by a function `std::unique_ptr<Target>
// start_...(program, directory)`, which blocks until the cluster is formed, has a leader, and has
// the table `account` with its prepared rows: kPreparedRows rows with IDs starting at
// kSmallestNumber (workloads.hpp). It throws if that fails. All traffic is on 127.0.0.1, and all
// data is in that directory. One thread.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "tests/bench/load.hpp"
#include "tests/bench/work/clients.hpp"

namespace quorate::bench {

enum class ReadKind {
  // Reads one node's local data, which may be stale.
  local,
  // Sees everything acknowledged before the read began.
  linearizable
};

// A load that is specific to one target.
struct ExtraLoad {
  std::string name;
  std::size_t connections = 1;
  std::unique_ptr<Workload> workload;
};

// Returns the ID of a target's node. In start order, the nodes are n1, n2, ...
inline std::string node_id(std::size_t number) {
  return "n" + std::to_string(number + 1);
}

class Target {
 public:
  // Ends all its processes.
  virtual ~Target() = default;

  virtual std::string name() const = 0;
  virtual std::string version() const = 0;

  // Describes what an acknowledged write survives.
  virtual std::string durability() const = 0;

  // Returns the processes of its nodes, the leader's first. Their child processes are found
  // automatically.
  virtual std::vector<pid_t> nodes() const = 0;

  // Returns the port to send load to: the leader's, or any node's if that is what its users do.
  virtual std::uint16_t port() const = 0;

  // Inserts one row per transaction, each with its own ID and `row_bytes` in total (see row_text()
  // in workloads.hpp).
  virtual std::unique_ptr<Workload> inserts(std::size_t connections, std::size_t row_bytes) = 0;

  // Reads one prepared row by its ID. Returns null if the target does not support this kind of
  // read.
  virtual std::unique_ptr<Workload> reads(std::size_t connections, ReadKind kind) = 0;

  // Inserts kBulkRows rows per transaction, on one connection. Null if it is not measured.
  virtual std::unique_ptr<Workload> bulk_inserts() { return nullptr; }

  // Creates the tables of the applications. Returns false if the target cannot run them.
  virtual bool set_up(const DataSizes& /*sizes*/) { return false; }
  // Null if the target cannot run the application in that form.
  virtual std::unique_ptr<Workload> client(const ClientPlan& /*client*/) { return nullptr; }
  // Returns the first value of the query's result. Precondition: set_up() has returned true.
  virtual std::string first_value(const std::string& /*query*/) { return {}; }

  // Returns further loads to measure on the table. Each may run once in the target's lifetime.
  virtual std::vector<ExtraLoad> extras(std::size_t /*connections*/) { return {}; }

  // Shuts down its processes as its users would. Returns false if one did not exit cleanly.
  virtual bool stop() { return true; }
};

}  // namespace quorate::bench
