#include "server/cluster/release_gate.hpp"

#include <algorithm>
#include <string>

namespace quorate {
namespace {

// The first protocol whose entries and messages name a database.
constexpr int kProtocolOfDatabases = 20;

}  // namespace

void ReleaseGate::follow(const Membership& membership) {
  const std::lock_guard lock(mutex_);
  format_ = std::max(format_, membership.format);
}

Result<void> ReleaseGate::admit(const PeerHello& hello) {
  const std::lock_guard lock(mutex_);
  Result<void> verdict;
  const bool has_state = format_ >= ClusterFormat::catalog;
  if (format_ >= ClusterFormat::databases &&
      hello.formats.newest < (has_state ? kProtocolOfState : kProtocolOfDatabases)) {
    verdict =
        fail(ErrorCode::identity_mismatch,
             "Node " + hello.node + " runs an earlier release of Quorate (protocol " +
                 std::to_string(hello.formats.newest) + "), which cannot store this cluster's " +
                 (has_state ? "volumes and settings" : "several databases") + ". Upgrade it.");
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
