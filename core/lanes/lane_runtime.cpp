#include "core/lanes/lane_runtime.hpp"

namespace quorate {

LaneRuntime::LaneRuntime(const LaneOptions& services, LaneRole& role, DatabaseId id)
    : consensus_(services.consensus),
      role_(role),
      strand_(role.pace().pool, role.pace().timers, id),
      readers_(*this, services.node.readers()),
      node_({.id = services.node.id(),
             .instance = services.node.instance(),
             .cluster_id = services.node.cluster_id(),
             .limits = services.node.limits(),
             .timing = services.node.timing(),
             .engine_name = services.node.engine_name(),
             .engine_version = services.node.engine_version(),
             .writer = strand_,
             .readers = readers_,
             .transport = services.node.options().transport,
             .broken = services.node.options().broken,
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
