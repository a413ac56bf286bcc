#include "core/lanes/lane_runtime.hpp"

namespace quorate {

LaneRuntime::LaneRuntime(const LaneOptions& host, LaneRole& role, DatabaseId id)
    : consensus_(host.consensus),
      role_(role),
      strand_(role.pace().pool, role.pace().timers, id),
      readers_(*this, host.node.readers()),
      node_({.id = host.node.id(),
             .instance = host.node.instance(),
             .cluster_id = host.node.cluster_id(),
             .limits = host.node.limits(),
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
