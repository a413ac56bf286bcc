#include "server/cluster/release_gate.hpp"

#include <string>

namespace quorate {
namespace {

// The first protocol whose entries and messages name a database.
constexpr int kProtocolOfDatabases = 20;
constexpr int kProtocolOfVolumes = 21;

}  // namespace

void ReleaseGate::follow(const Membership& membership) {
  const std::lock_guard lock(mutex_);
  is_closed_ = is_closed_ || membership.has_databases;
  has_volumes_ = has_volumes_ || membership.has_volumes;
}

Result<void> ReleaseGate::admit(const PeerHello& hello) {
  const std::lock_guard lock(mutex_);
  Result<void> verdict;
  if (is_closed_ &&
      hello.formats.newest < (has_volumes_ ? kProtocolOfVolumes : kProtocolOfDatabases)) {
    verdict =
        fail(ErrorCode::identity_mismatch,
             "Node " + hello.node + " runs an earlier release of Quorate (protocol " +
                 std::to_string(hello.formats.newest) + "), which cannot store this cluster's " +
                 (has_volumes_ ? "volumes" : "several databases") + ". Upgrade it.");
  }
  if (const auto candidate = candidates_.find(hello.node); candidate != candidates_.end())
    candidate->second = verdict;
  return verdict;
}

void ReleaseGate::expect_candidate(const NodeId& node) {
  const std::lock_guard lock(mutex_);
  candidates_[node] = {};
}

Result<void> ReleaseGate::check_candidate(const NodeId& node) const {
  const std::lock_guard lock(mutex_);
  const auto candidate = candidates_.find(node);
  return candidate == candidates_.end() ? Result<void>() : candidate->second;
}

}  // namespace quorate
