#include "server/health/cluster_verdicts.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

ClusterStatus healthy_cluster(const char* third_role) {
  return {.commit_index = 9,
          .leader = "n1",
          .source = "n1",
          .nodes = {{.id = "n1", .role = "leader", .state = "running", .match_index = 9},
                    {.id = "n2", .role = "follower", .state = "running", .match_index = 9},
                    {.id = "n3", .role = third_role, .state = "running", .match_index = 9}}};
}

TEST_CASE("a node that catches up counts for commits once it has the log, and for no stop") {
  ClusterStatus status = healthy_cluster("follower");
  status.nodes[1].state = "catching_up";
  CHECK(safe_to_stop(status, {}, {"n3"}).reason == HealthReason::no_majority);
  CHECK(safe_to_stop(status, {}, {"n2"}).is_ok());
  status.nodes[2].state = "unreachable";
  CHECK(can_commit(status, {}).is_ok());
  status.nodes[1].match_index = 8;
  CHECK(can_commit(status, {}).reason == HealthReason::no_majority);
}

TEST_CASE("learners do not count, and witnesses keep no data") {
  CHECK(safe_to_stop(healthy_cluster("learner"), {}, {"n2"}).reason == HealthReason::no_majority);
  ClusterStatus status = healthy_cluster("witness");
  CHECK(safe_to_stop(status, {}, {"n1"}).is_ok());
  status.nodes[1].role = "witness";
  CHECK(safe_to_stop(status, {}, {"n1"}).reason == HealthReason::last_copy);
}

TEST_CASE("a node is safe to stop only if the others have the links to elect a leader") {
  ClusterStatus status = healthy_cluster("witness");
  status.nodes[1].missing_links = {"n3"};
  status.nodes[2].missing_links = {"n2"};
  CHECK(can_commit(status, {}).is_ok());
  CHECK(safe_to_stop(status, {}, {"n2"}).is_ok());
  const Verdict verdict = safe_to_stop(status, {}, {"n1"});
  CHECK(verdict.reason == HealthReason::missing_link);
  CHECK(verdict.detail.contains("n2 cannot reach n3"));
  status.nodes.push_back({.id = "n4", .role = "follower", .state = "running"});
  CHECK(safe_to_stop(status, {}, {"n1"}).is_ok());
}

TEST_CASE("dual_write requires every data node, unless it degrades") {
  ClusterStatus status = healthy_cluster("witness");
  status.mode = ConsistencyMode::dual_write;
  CHECK(safe_to_stop(status, {}, {"n3"}).is_ok());
  CHECK(safe_to_stop(status, {}, {"n2"}).reason == HealthReason::node_required);
  CHECK(safe_to_stop(status, {.degrades = true}, {"n2"}).is_ok());
}

TEST_CASE("a leader's refusal of writes is the reason") {
  ClusterStatus status = healthy_cluster("follower");
  status.write_refusal = Error{.code = ErrorCode::disk_full, .message = "Full."};
  CHECK(can_commit(status, {}).reason == HealthReason::disk_full);
  status.source = "n2";
  CHECK(can_commit(status, {}).reason == HealthReason::leader_silent);
}

}  // namespace
}  // namespace quorate
