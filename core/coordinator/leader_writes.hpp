// Routes writes to the leader, in this process or another one, and retries until there is an
// outcome or the deadline passes.
//
// Thread-safe.
#pragma once

#include <array>
#include <atomic>
#include <vector>

#include "base/util/tenant_usage.hpp"
#include "core/coordinator/routing.hpp"
#include "core/coordinator/write_sequences.hpp"
#include "core/telemetry/core_counts.hpp"

namespace quorate {

class LeaderWrites : public std::enable_shared_from_this<LeaderWrites> {
 public:
  explicit LeaderWrites(Routing routing) : routing_(std::move(routing)) {}

  // The submission counts as outstanding until it is answered.
  void submit(Submission&& submission);
  // See NodeObserver::on_returned().
  void take_back(std::vector<Submission> submissions);
  // Blocks until none is outstanding, after LeaderWait::drain(). Returns false at the deadline.
  bool wait_until_drained(Deadline deadline);
  // Without those of the nodes.
  CoreCounts counts() const;

 private:
  void route(Submission&& submission);
  void retry(Submission submission);
  void start_over(std::uint64_t sequence);
  bool forward(Submission& submission);
  void on_end(Submission submission, Term term, CallEnd end, Result<CallResponse> answer);
  void on_reply(Submission submission, Result<CallResponse> answer);
  void finish_one(DatabaseId database, std::size_t bytes);

  const Routing routing_;
  WriteSequences sequences_;
  std::atomic<std::uint64_t> decided_ = 0;
  std::array<std::atomic<std::uint64_t>, kErrorCodes> refused_ = {};
  // Writes that are accepted and not answered yet, and their total size.
  TenantUsage outstanding_;
  TenantUsage outstanding_bytes_;
  Mutex drained_mutex_;
  ConditionVariable drained_;
};

}  // namespace quorate
