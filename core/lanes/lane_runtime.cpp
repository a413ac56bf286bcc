#include "core/lanes/lane_runtime.hpp"

namespace quorate {
namespace {

// A process has these limits for all its databases together, and a lane that is inside a long
// statement drops no expired write.
CoreLimits limits_of_lane(CoreLimits limits) {
  limits.queue_transactions -= limits.queue_transactions / 2;
  limits.queue_bytes -= limits.queue_bytes / 2;
  return limits;
}

}  // namespace

LaneRuntime::LaneRuntime(const LaneOptions& host, DatabaseId id)
    : consensus_(host.consensus),
      strand_(host.pool, host.timers),
      readers_(*this, host.node.readers()),
      node_({.id = host.node.id(),
             .instance = host.node.instance(),
             .cluster_id = host.node.cluster_id(),
             .limits = limits_of_lane(host.node.limits()),
             .timing = host.node.timing(),
             .engine_name = host.node.engine_name(),
             .engine_version = host.node.engine_version(),
             .writer = strand_,
             .readers = readers_,
             .transport = host.node.options().transport,
             .broken = host.node.options().broken,
             .database = id}) {}

Position LaneRuntime::proposed() const {
  const std::lock_guard lock(mutex_);
  return proposed_;
}

void LaneRuntime::stop() {
  node_.stop();
  strand_.close();
}

void LaneRuntime::propose(Proposal proposal, ProposalCallback done) {
  proposal.database = node_.database();
  auto note = [this, done = std::move(done)](ProposalAnswer answer) mutable {
    if (answer.refusal == Refusal::none) {
      const std::lock_guard lock(mutex_);
      proposed_ = answer.position;
    }
    done(answer);
  };
  consensus_.propose(std::move(proposal), counted(std::move(note)));
}

}  // namespace quorate
