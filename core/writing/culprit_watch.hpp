// Refuses a transaction that stalls or crashes the leader, so that its sender does not retry it on
// the next one. The writer thread cannot respond then, so this takes the response away from it.
// Everything else that a lost leader has not answered is retried.
//
// Threads: the writer thread, except for check().
#pragma once

#include <pthread.h>

#include <functional>
#include <mutex>
#include <optional>
#include <utility>

#include "base/util/stall_watch.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/consensus.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/submission.hpp"

namespace quorate {

class CulpritWatch {
 public:
  // A transaction whose client has got this error. It must not be committed.
  struct Verdict {
    Submission* culprit = nullptr;
    Error error;
  };

  CulpritWatch(const NodeRuntime& node, const ClusterState& cluster, const StallWatch& stall_watch,
               Consensus& consensus, std::function<std::int64_t()> fake_cpu_us)
      : node_(node),
        cluster_(cluster),
        stall_watch_(stall_watch),
        consensus_(consensus),
        fake_cpu_us_(std::move(fake_cpu_us)) {}

  // Notes that the engine runs this submission, which must stay in place until leave(). Returns an
  // error if the engine should stop, because there is a verdict.
  std::optional<Error> enter(Submission& submission);
  // Notes that the engine has returned.
  std::optional<Verdict> leave();
  // Refuses the transaction that is running. For the last words of the writer thread.
  void on_crash();

  // [consensus thread] Refuses the transaction that is running if the writer is stalled although it
  // computes. One that waits for the disk is not to blame. Returns true while the refusal may still
  // be on its way: a new leader would make the sender retry.
  bool check(bool is_stalled);

 private:
  std::int64_t writer_cpu_us() const;
  bool has_successor() const;
  void refuse(Error error);

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  const StallWatch& stall_watch_;
  Consensus& consensus_;
  // Tests only. Stands for the CPU time of the writer thread.
  const std::function<std::int64_t()> fake_cpu_us_;
  // Guards everything below.
  std::mutex mutex_;
  Submission* running_ = nullptr;
  pthread_t writer_ = {};
  // The writer's CPU time when its silence was first noticed.
  std::optional<std::int64_t> cpu_before_us_;
  std::optional<Verdict> verdict_;
  std::int64_t refused_us_ = 0;
};

// The error for a request that has crashed this node.
Error crashed(const NodeId& node);

}  // namespace quorate
