// The load generator. In a closed loop, each connection sends its next request when the previous
// response has arrived. In an open loop, requests are due at a fixed rate regardless of the server,
// and latency counts from the time a request was due, so a stalled server cannot hide the delay
// (coordinated omission). One thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tests/bench/connection.hpp"
#include "tests/bench/histogram.hpp"

namespace quorate::bench {

// Creates requests and checks their responses. Called from one thread, with the connection's
// number.
class Workload {
 public:
  virtual ~Workload() = default;

  // Returns a connection to the server at this port. The default is HTTP.
  virtual std::unique_ptr<Connection> make_connection(const boost::asio::any_io_executor& executor,
                                                      std::uint16_t port);

  // Returns the connection's next request. The bytes stay unchanged until the response has been
  // passed to accept().
  virtual std::string_view next(std::size_t connection) = 0;

  // Returns true if the response is correct. Called only for status 200; any other status is an
  // error.
  virtual bool accept(std::size_t connection, const Response& response) = 0;
};

struct RunResult {
  // Correct responses after the warm-up.
  std::uint64_t operations = 0;
  // Failed requests and wrong responses, including those of the warm-up.
  std::uint64_t errors = 0;
  std::string first_error;
  std::chrono::duration<double> elapsed{0};
  // An open loop's unsent requests are included with the time they had waited at the end.
  Histogram latency;
  // Open loop: requests sent more than a millisecond after they were due.
  std::uint64_t late = 0;
  // Open loop: requests that were due but never sent.
  std::uint64_t unsent = 0;
  // Processor time of this process divided by wall time, including the warm-up.
  double generator_cores = 0;
  // The same for the target's processes. Set by run_target().
  double node_cores = 0;
  // Of the largest node with its children, afterwards. Set by Entrant.
  std::uint64_t node_resident_kib = 0;
  // Operations per slot, if LoadOptions::slot is set.
  std::vector<std::uint32_t> slot_operations;
  double per_second() const {
    return elapsed.count() > 0 ? static_cast<double>(operations) / elapsed.count() : 0;
  }
};

struct LoadOptions {
  std::uint16_t port = 0;
  // Open loop: maximum number of connections. They are opened as needed.
  std::size_t connections = 1;
  // 0 means a closed loop.
  double arrivals_per_second = 0;
  std::chrono::milliseconds warm_up{0};
  // Maximum duration after the warm-up.
  std::chrono::milliseconds duration{1'000};
  // Closed loop: the warm-up begins when all connections are open.
  bool connects_first = false;
  // Closed loop: the run lasts until the requests that are under way at its end are answered.
  bool waits_for_last = false;
  // Stop after this many operations.
  std::uint64_t operations = std::numeric_limits<std::uint64_t>::max();
  // Open loop: if given, the run ends as soon as this returns true.
  std::function<bool()> ends_early = {};
  // If not 0, operations are also counted in slots of this length.
  std::chrono::milliseconds slot{0};
  // Receives the results so far, and the longest time without a correct response since the last
  // call.
  std::function<void(const RunResult& so_far, std::chrono::nanoseconds longest_gap)> every_second =
      [](const RunResult&, std::chrono::nanoseconds) {};
};

// Blocks until the duration is over, the operations are done, or there were too many errors.
// Responses still missing 30 seconds after the end count as an error.
RunResult run_load(const LoadOptions& options, Workload& workload);

}  // namespace quorate::bench
